package io.mainstay.head.tcp;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;

/// A handler that can pause reading regardless of the protocol's own backpressure. While paused, it
/// intercepts the protocol's attempts to resume, and carries them out later. Confined to the event
/// loop.
abstract class ReadGate extends ChannelDuplexHandler {

    private boolean paused;
    private boolean readRequested;

    final void setPaused(ChannelHandlerContext context, boolean pause) {
        if (pause == paused) {
            return;
        }
        paused = pause;
        Channel channel = context.channel();
        if (pause) {
            readRequested = channel.config().isAutoRead();
            channel.config().setAutoRead(false);
        } else if (readRequested
                && channel.isActive()
                // The epoll transport throws if reading resumes after the end of the input.
                && !(channel instanceof DuplexChannel socket && socket.isInputShutdown())) {
            channel.config().setAutoRead(true);
        }
    }

    @Override
    public final void read(ChannelHandlerContext context) {
        if (paused) {
            readRequested = true;
            context.channel().config().setAutoRead(false);
        } else {
            context.read();
        }
    }
}
