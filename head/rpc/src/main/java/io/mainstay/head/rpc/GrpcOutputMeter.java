package io.mainstay.head.rpc;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.head.base.UnreadOutputAccount;
import io.mainstay.head.tcp.OutputBacklog;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

import java.util.concurrent.TimeUnit;

/// Measures a connection's unread output. It is the last handler of the pipeline, so it also sees the
/// messages that wait for HTTP/2's flow control. Confined to the event loop.
final class GrpcOutputMeter extends ChannelOutboundHandlerAdapter
        implements UnreadOutputAccount.Output {
    private static final int BYTES_PER_WRITE = 256;

    private final ChannelHandlerContext socket;
    private final UnreadOutputAccount account;
    private final ResponseScheduler.Client responses;
    private long messageBytes;
    private long socketBytes;

    /// @param socket the first context of the pipeline
    GrpcOutputMeter(
            MemoryPool budget, ResponseScheduler.Client responses, ChannelHandlerContext socket) {
        this.responses = responses;
        this.socket = socket;
        this.account = new UnreadOutputAccount(budget, this);
    }

    UnreadOutputAccount account() {
        return account;
    }

    @Override
    public void write(ChannelHandlerContext context, Object command, ChannelPromise promise) {
        if (command instanceof ByteBufHolder data) {
            long bytes = (long) BYTES_PER_WRITE + data.content().capacity();
            messageBytes += bytes;
            promise.addListener(
                    _ -> {
                        messageBytes -= bytes;
                        account.onDrained();
                    });
        }
        context.write(command, promise);
    }

    /// The socket's buffer holds the control frames, and some of the messages.
    @Override
    public long unreadBytes() {
        ChannelOutboundBuffer buffer = socket.channel().unsafe().outboundBuffer();
        return buffer == null ? 0 : Math.max(messageBytes, buffer.totalPendingWriteBytes());
    }

    void onSocketWrite(int bytes) {
        socketBytes += bytes;
    }

    @Override
    public long sentBytes() {
        return socketBytes - OutputBacklog.bytesOf(socket.channel());
    }

    @Override
    public boolean blocksOthers() {
        return responses.blocksOthers();
    }

    @Override
    public void runInASecond(Runnable task) {
        socket.executor().schedule(task, 1, TimeUnit.SECONDS);
    }

    @Override
    public void abort() {
        socket.close();
    }

    @Override
    public String client() {
        return String.valueOf(socket.channel().remoteAddress());
    }
}
