package io.mainstay.head.web;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.handler.timeout.IdleStateEvent;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

/// Keeps a silent connection open while its response waits for an event. TCP keepalive then detects
/// a client that has vanished.
public final class IdleTimeoutSuspension extends ChannelInboundHandlerAdapter {
    private IdleTimeoutSuspension() {}

    /// Returns the task that ends the suspension. Both run on the request's event loop.
    public static Runnable begin(HttpServerRequest request) {
        ChannelHandlerContext vertx =
                ((ConnectionBase) request.connection()).channelHandlerContext();
        IdleTimeoutSuspension filter = new IdleTimeoutSuspension();
        if (vertx.channel().isActive()) {
            vertx.channel().config().setOption(ChannelOption.SO_KEEPALIVE, true);
            vertx.pipeline().addBefore(vertx.name(), null, filter);
        }
        return () -> {
            if (vertx.pipeline().context(filter) != null) {
                vertx.pipeline().remove(filter);
            }
        };
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof IdleStateEvent)) {
            context.fireUserEventTriggered(event);
        }
    }
}
