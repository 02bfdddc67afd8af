package io.mainstay.head.web;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

/// Keeps pipelined responses where [io.mainstay.head.tcp.UnreadOutputGuard] counts them.
final class PipelinedResponseGate {

    private PipelinedResponseGate() {}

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
}
