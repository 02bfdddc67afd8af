package io.mainstay.head.gateway.upstream;

import io.mainstay.head.tcp.UnreadOutputGuard;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/// Holds the upstream HTTP/2 connections of one event loop, one per address. Without TLS the
/// service must support HTTP/2 with prior knowledge, as gRPC servers do.
final class Http2ConnectionPool {

    private static final int WINDOW_BYTES = 1 << 20;

    /// A connection that is open or being opened.
    private static final class PooledConnection {
        private @org.jspecify.annotations.Nullable Channel channel;
        private final ArrayDeque<UpstreamListener> waiting = new ArrayDeque<>();
        private int requests;
    }

    private final UpstreamConnectionPool pool;
    private final Map<BackendInstance, PooledConnection> connections = new HashMap<>();

    Http2ConnectionPool(UpstreamConnectionPool pool) {
        this.pool = pool;
    }

    void acquire(BackendInstance backend, int connectTimeoutMs, UpstreamListener listener) {
        PooledConnection connection = connections.get(backend);
        if (connection != null && connection.channel != null && connection.channel.isActive()) {
            openStream(backend, connection, listener);
            return;
        }
        if (connection != null && connection.channel == null) {
            connection.waiting.add(listener);
            return;
        }
        PooledConnection next = new PooledConnection();
        next.waiting.add(listener);
        connections.put(backend, next);
        pool.open(backend, connectTimeoutMs, new PendingConnect(backend, next));
    }

    private void openStream(
            BackendInstance backend, PooledConnection connection, UpstreamListener listener) {
        boolean reused = connection.requests++ > 0;
        Http2UpstreamStream stream = new Http2UpstreamStream(backend, listener, reused);
        new Http2StreamChannelBootstrap(connection.channel)
                .handler(stream)
                .open()
                .addListener(
                        opened -> {
                            if (opened.isSuccess()) {
                                UnreadOutputGuard.addToRelay(
                                        ((Channel) opened.getNow()).pipeline(),
                                        pool.unreadOutput());
                                listener.onConnected(stream);
                            } else {
                                listener.onFailure(
                                        new UpstreamFailure(
                                                UpstreamFailure.Cause.CLOSED,
                                                "accepts no more HTTP/2 streams"));
                            }
                        });
    }

    private final class PendingConnect implements UpstreamConnectionPool.ConnectHandler {

        private final BackendInstance backend;
        private final PooledConnection connection;

        PendingConnect(BackendInstance backend, PooledConnection connection) {
            this.backend = backend;
            this.connection = connection;
        }

        @Override
        public String protocol() {
            return "h2";
        }

        @Override
        public ChannelHandler handler() {
            return new ChannelInitializer<>() {
                @Override
                protected void initChannel(Channel channel) {
                    channel.pipeline()
                            .addLast(
                                    Http2FrameCodecBuilder.forClient()
                                            .initialSettings(
                                                    Http2Settings.defaultSettings()
                                                            .pushEnabled(false)
                                                            .initialWindowSize(WINDOW_BYTES))
                                            .build(),
                                    // Services never open streams.
                                    new Http2MultiplexHandler(
                                            new ChannelInboundHandlerAdapter() {
                                                @Override
                                                public boolean isSharable() {
                                                    return true;
                                                }
                                            }));
                }
            };
        }

        @Override
        public void onConnected(Channel channel) {
            connection.channel = channel;
            channel.closeFuture().addListener(_ -> connections.remove(backend, connection));
            while (!connection.waiting.isEmpty()) {
                openStream(backend, connection, connection.waiting.poll());
            }
        }

        @Override
        public void onFailure(UpstreamFailure failure) {
            connections.remove(backend, connection);
            while (!connection.waiting.isEmpty()) {
                connection.waiting.poll().onFailure(failure);
            }
        }
    }
}
