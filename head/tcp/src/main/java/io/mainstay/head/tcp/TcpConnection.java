package io.mainstay.head.tcp;

import io.netty.channel.ChannelPipeline;

/// One client of a binary protocol. On its event loop only.
public interface TcpConnection {

    /// Adds the protocol's handlers; TLS is there already.
    void addHandlers(ChannelPipeline pipeline);

    /// The node stops: tells the client so, if the protocol can, and closes the socket soon.
    void onShutdown();
}
