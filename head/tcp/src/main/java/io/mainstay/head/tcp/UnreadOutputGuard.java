package io.mainstay.head.tcp;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.base.UnreadOutputAccount;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.WriteBufferWaterMark;

import java.util.concurrent.TimeUnit;

/// Charges the bytes that wait for a socket or an HTTP/2 stream to an [UnreadOutputAccount]. It is the
/// first handler of the pipeline, because TLS would delay a close. Confined to the channel's event loop.
public final class UnreadOutputGuard extends ChannelDuplexHandler
        implements UnreadOutputAccount.Output {

    private static final WriteBufferWaterMark SMALL_BACKLOG =
            new WriteBufferWaterMark(4 << 10, 8 << 10);

    private final ChannelPipeline pipeline;
    private final MemoryPool memory;
    private final UnreadOutputAccount account;
    private boolean mayLowerBacklog;

    public UnreadOutputGuard(ChannelPipeline pipeline, MemoryPool memory) {
        this.account = new UnreadOutputAccount(memory, this);
        this.memory = memory;
        this.pipeline = pipeline;
    }

    /// Guards a channel whose source pauses while it is not writable. That happens sooner once the pool is half full.
    public static UnreadOutputGuard addToRelay(ChannelPipeline pipeline, MemoryPool memory) {
        UnreadOutputGuard guard = new UnreadOutputGuard(pipeline, memory);
        guard.mayLowerBacklog = true;
        pipeline.addFirst(guard);
        return guard;
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        account.onFlushed();
        if (mayLowerBacklog
                && account.countedBytes() > 0
                && memory.usedBytes() > memory.limitBytes() / 2) {
            mayLowerBacklog = false;
            context.channel().config().setWriteBufferWaterMark(SMALL_BACKLOG);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        account.onDrained();
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        account.onDrained();
        context.fireChannelInactive();
    }

    @Override
    public long unreadBytes() {
        Channel channel = pipeline.channel();
        if (channel.unsafe().outboundBuffer() instanceof ChannelOutboundBuffer buffer) {
            return buffer.totalPendingWriteBytes();
        }
        if (!channel.isActive()) {
            return 0;
        }
        // A stream reveals only the distance to a water mark.
        WriteBufferWaterMark marks = channel.config().getWriteBufferWaterMark();
        return channel.isWritable()
                ? Math.max(0, marks.high() - channel.bytesBeforeUnwritable())
                : marks.low() + OutputBacklog.bytesOf(channel);
    }

    @Override
    public void runInASecond(Runnable task) {
        pipeline.channel().eventLoop().schedule(task, 1, TimeUnit.SECONDS);
    }

    @Override
    public void abort() {
        abort(pipeline.channel());
    }

    /// Closes a connection without waiting for its output, and at once if called on its event loop.
    /// Any thread.
    public static void abort(Channel channel) {
        if (!channel.eventLoop().inEventLoop()) {
            channel.eventLoop().execute(() -> abort(channel));
        } else if (channel.isOpen()) {
            channel.pipeline().firstContext().close();
        }
    }

    @Override
    public String client() {
        return String.valueOf(pipeline.channel().remoteAddress());
    }

    public long countedBytes() {
        return account.countedBytes();
    }
}
