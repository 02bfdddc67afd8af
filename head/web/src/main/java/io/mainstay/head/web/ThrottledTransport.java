package io.mainstay.head.web;

import io.mainstay.head.base.BindAddress;
import io.mainstay.head.tcp.AcceptThrottle;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.vertx.core.impl.transports.EpollTransport;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.transport.Transport;

import org.jspecify.annotations.Nullable;

import java.nio.channels.spi.SelectorProvider;

/// Vert.x's epoll transport, or NIO where that is unavailable, with an [AcceptThrottle] on each
/// listener. Vert.x has no other access to a listening channel before its first connection.
final class ThrottledTransport implements Transport {
    private final boolean isEpoll = EPOLL != null && EPOLL.available();
    private final io.vertx.core.spi.transport.Transport implementation;

    /// @param bind the address of all listeners, which decides the family of their sockets
    ThrottledTransport(String bind) {
        SocketProtocolFamily family = BindAddress.isIpv4(bind) ? SocketProtocolFamily.INET : null;
        implementation = isEpoll ? new Epoll(family) : new Nio(family);
    }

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
        private final @Nullable SocketProtocolFamily family;

        Epoll(@Nullable SocketProtocolFamily family) {
            this.family = family;
        }

        @Override
        public ChannelFactory<? extends ServerChannel> serverChannelFactory(
                boolean isDomainSocket) {
            return () -> new EpollServerSocketChannel(family);
        }

        @Override
        public void configure(TcpConfig config, boolean isDomainSocket, ServerBootstrap listener) {
            super.configure(config, isDomainSocket, listener.handler(new AcceptThrottle()));
        }
    }

    private static final class Nio extends NioTransport {
        private final @Nullable SocketProtocolFamily family;

        Nio(@Nullable SocketProtocolFamily family) {
            this.family = family;
        }

        @Override
        public ChannelFactory<? extends ServerChannel> serverChannelFactory(
                boolean isDomainSocket) {
            return () -> new NioServerSocketChannel(SelectorProvider.provider(), family);
        }

        @Override
        public void configure(TcpConfig config, boolean isDomainSocket, ServerBootstrap listener) {
            super.configure(config, isDomainSocket, listener.handler(new AcceptThrottle()));
        }
    }
}
