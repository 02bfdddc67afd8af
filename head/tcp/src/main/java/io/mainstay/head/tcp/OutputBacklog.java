package io.mainstay.head.tcp;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;

/// Measures the output that a client has not read.
public final class OutputBacklog {

    private OutputBacklog() {}

    /// Returns the bytes that must be sent before the channel is writable again; 0 once it is
    /// closing. Netty reports `Long.MAX_VALUE` then, even while the channel is still active.
    public static long bytesOf(Channel channel) {
        long bytes = channel.bytesBeforeWritable();
        return bytes == Long.MAX_VALUE ? 0 : bytes;
    }

    /// Returns the sent part of the oldest buffer, which stays in the backlog until all of it is sent.
    static long sentBytesOf(Channel channel) {
        return channel.unsafe().outboundBuffer() instanceof ChannelOutboundBuffer buffer
                ? buffer.currentProgress()
                : 0;
    }
}
