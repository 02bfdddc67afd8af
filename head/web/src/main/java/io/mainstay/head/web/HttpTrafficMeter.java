package io.mainstay.head.web;

import io.mainstay.access.api.Principal;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

import java.util.Objects;

/// Counts the requests of one HTTP connection, and its responses with a status of 400 or above.
public final class HttpTrafficMeter extends ChannelDuplexHandler {
    private static final int CONNECTION_BYTES = 10 << 10;

    private static final AttributeKey<ClientTraffic> TRAFFIC =
            AttributeKey.valueOf(HttpTrafficMeter.class, "traffic");

    private final ClientTraffic traffic;

    private HttpTrafficMeter(ClientTraffic traffic) {
        this.traffic = traffic;
    }

    /// @param context that of Vert.x's handler
    static ClientTraffic install(
            ChannelHandlerContext context, ProtocolTraffic protocol, boolean isTls) {
        Channel channel = context.channel();
        ClientTraffic traffic =
                protocol.open(
                        channel.remoteAddress(),
                        channel.localAddress(),
                        CONNECTION_BYTES + (isTls ? ProtocolTraffic.TLS_BYTES : 0));
        channel.attr(TRAFFIC).set(traffic);
        channel.closeFuture().addListener(_ -> traffic.onClosed());
        context.pipeline().addBefore(context.name(), "traffic", new HttpTrafficMeter(traffic));
        return traffic;
    }

    /// Returns the counters of a request's connection.
    public static ClientTraffic trafficOf(HttpServerRequest request) {
        Channel channel = ((ConnectionBase) request.connection()).channelHandlerContext().channel();
        return Objects.requireNonNullElse(channel.attr(TRAFFIC).get(), ClientTraffic.UNTRACKED);
    }

    /// Lists the request's connection under this user, until another logs in on it.
    public static void identify(HttpServerRequest request, Principal user) {
        trafficOf(request).identify(user, request.headers().get(HttpHeaders.USER_AGENT));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest) {
            traffic.onRequest();
        }
        context.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response && response.status().code() >= 400) {
            traffic.onError();
        }
        context.write(message, promise);
    }
}
