package io.mainstay.head.redis;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CoalescingBufferQueue;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Finds out whether a client that has ended its input still reads, before it gets a whole reply.
///
/// A closed socket differs from a half-closed one only in that it responds to data with a reset, which
/// fails the next write. So the first bytes of the reply are sent one by one, with time for a reset to
/// arrive, also through a proxy. Confined to the event loop.
final class HalfCloseProbe extends ChannelOutboundHandlerAdapter {
    /// The delay before each byte. Any reply with an element is longer.
    private static final long[] DELAYS_MS = {0, 1, 50, 50};

    private final CoalescingBufferQueue held;
    private final Consumer<Boolean> done;

    /// @param done gets whether the rest of the reply was sent
    HalfCloseProbe(Channel channel, Consumer<Boolean> done) {
        this.held = new CoalescingBufferQueue(channel);
        this.done = done;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        schedule(context, 0);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        held.add((ByteBuf) message, promise);
    }

    private void schedule(ChannelHandlerContext context, int index) {
        context.executor()
                .schedule(() -> sendByte(context, index), DELAYS_MS[index], TimeUnit.MILLISECONDS);
    }

    private void sendByte(ChannelHandlerContext context, int index) {
        ChannelPromise written = context.newPromise();
        context.writeAndFlush(held.remove(1, written), written)
                .addListener(
                        result -> {
                            if (!result.isSuccess()) {
                                held.releaseAndFailAll(result.cause());
                                context.close();
                                done.accept(false);
                            } else if (index + 1 < DELAYS_MS.length) {
                                schedule(context, index + 1);
                            } else {
                                done.accept(true);
                                held.writeAndRemoveAll(context);
                                context.pipeline().remove(this);
                                context.flush();
                            }
                        });
    }
}
