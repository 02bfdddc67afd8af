package io.mainstay.head.web;

import io.mainstay.common.Requester;
import io.netty.channel.Channel;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

/// The client of an HTTP request, which is gone when its connection closes.
record HttpRequester(Channel channel) implements Requester {

    static HttpRequester of(HttpServerRequest request) {
        return new HttpRequester(((ConnectionBase) request.connection()).channel());
    }

    @Override
    public boolean isGone() {
        return !channel.isActive();
    }
}
