package io.mainstay.head.web;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.base.UnreadOutputAccount;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPipeline;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

import java.util.concurrent.TimeUnit;

/// Charges the bytes that wait for the socket to an [UnreadOutputAccount]. It is the first handler of
/// the pipeline, because TLS would delay a close. Confined to the connection's event loop.
final class UnreadResponseGuard extends ChannelDuplexHandler implements UnreadOutputAccount.Output {
    private final ChannelPipeline pipeline;
    private final UnreadOutputAccount account;

    UnreadResponseGuard(ChannelPipeline pipeline, MemoryPool memory) {
        this.account = new UnreadOutputAccount(memory, this);
        this.pipeline = pipeline;
    }

    /// Delays a pipelined request until the earlier responses are sent. Vert.x would keep its response
    /// in a queue of its own, where it is not counted.
    static void whenWritable(HttpServerRequest request, Handler<HttpServerRequest> handler) {
        ChannelHandlerContext context =
                ((ConnectionBase) request.connection()).channelHandlerContext();
        if (context.channel().isWritable()) {
            handler.handle(request);
            return;
        }
        request.pause();
        Context loop = Vertx.currentContext();
        Handler<Void> proceed =
                _ -> {
                    // In this order, because the handler may pause the request again.
                    request.resume();
                    handler.handle(request);
                };
        context.writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(
                        sent -> {
                            if (sent.isSuccess()) {
                                loop.runOnContext(proceed);
                            }
                        });
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        account.onFlushed();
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
        ChannelOutboundBuffer buffer = pipeline.channel().unsafe().outboundBuffer();
        return buffer == null ? 0 : buffer.totalPendingWriteBytes();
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
    static void abort(Channel channel) {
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

    long countedBytes() {
        return account.countedBytes();
    }
}
