package io.mainstay.head.web;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.timeout.IdleStateEvent;

/// Keeps the idle timeout from closing a connection whose client is still reading a large response.
/// The timeout itself sees only writes that have completed. Confined to the channel's event loop.
final class SlowReaderFilter extends ChannelInboundHandlerAdapter {

    /// The unsent bytes at the last idle event.
    private long lastUnsentBytes;

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent idle
                && context.channel().unsafe().outboundBuffer()
                        instanceof ChannelOutboundBuffer output) {
            long unsentBytes = output.totalPendingWriteBytes() - output.currentProgress();
            boolean mayBeReading =
                    unsentBytes > 0 && (idle.isFirst() || unsentBytes != lastUnsentBytes);
            lastUnsentBytes = unsentBytes;
            if (mayBeReading) {
                return;
            }
        }
        context.fireUserEventTriggered(event);
    }
}
