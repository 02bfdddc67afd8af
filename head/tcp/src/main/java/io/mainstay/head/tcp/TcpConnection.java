package io.mainstay.head.tcp;

import io.netty.channel.ChannelPipeline;

/// One client connection of a binary protocol. Confined to its event loop.
public interface TcpConnection {

    /// Adds the protocol's handlers. The TLS handler is already in the pipeline.
    void addHandlers(ChannelPipeline pipeline);

    /// Called when the node stops. Notifies the client if the protocol allows it, and closes the
    /// socket promptly.
    void onShutdown();
}
