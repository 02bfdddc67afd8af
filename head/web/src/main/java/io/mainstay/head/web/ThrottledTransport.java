package io.mainstay.head.web;

import io.mainstay.head.tcp.AcceptThrottle;
import io.netty.bootstrap.ServerBootstrap;
import io.vertx.core.impl.transports.EpollTransport;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.transport.Transport;

import org.jspecify.annotations.Nullable;

/// Vert.x's epoll transport, or NIO where that is unavailable, with an [AcceptThrottle] on each
/// listener. Vert.x has no other access to a listening channel before its first connection.
final class ThrottledTransport implements Transport {
    private final boolean isEpoll = EPOLL != null && EPOLL.available();
    private final io.vertx.core.spi.transport.Transport implementation =
            isEpoll ? new Epoll() : new Nio();

    @Override
    public String name() {
        return isEpoll ? EPOLL.name() : NIO.name();
    }

    @Override
    public boolean available() {
        return true;
    }

    @Override
    public @Nullable Throwable unavailabilityCause() {
        return null;
    }

    @Override
    public io.vertx.core.spi.transport.Transport implementation() {
        return implementation;
    }

    private static final class Epoll extends EpollTransport {
        @Override
        public void configure(TcpConfig config, boolean isDomainSocket, ServerBootstrap listener) {
            super.configure(config, isDomainSocket, listener.handler(new AcceptThrottle()));
        }
    }

    private static final class Nio extends NioTransport {
        @Override
        public void configure(TcpConfig config, boolean isDomainSocket, ServerBootstrap listener) {
            super.configure(config, isDomainSocket, listener.handler(new AcceptThrottle()));
        }
    }
}
