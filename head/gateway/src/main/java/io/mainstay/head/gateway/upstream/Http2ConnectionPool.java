package io.mainstay.head.gateway.upstream;

import io.mainstay.head.tcp.UnreadOutputGuard;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2SettingsFrame;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Holds the upstream HTTP/2 connections of one event loop. Without TLS the
/// service must support HTTP/2 with prior knowledge, as gRPC servers do.
final class Http2ConnectionPool {

    /// The limit of one connection, unless the service has a lower one. RFC 9113 recommends at least this.
    private static final int MAX_STREAMS = 100;

    /// A connection that is open or being opened.
    private static final class PooledConnection {
        private @org.jspecify.annotations.Nullable Channel channel;
        private final ArrayDeque<UpstreamListener> waiting = new ArrayDeque<>();
        private final Http2InputBacklog backlog;
        private int requests;
        private int openStreams;

        /// The service's limit, once it is known.
        private int expectedStreams;

        PooledConnection(Http2InputBacklog backlog, int expectedStreams) {
            this.expectedStreams = expectedStreams;
            this.backlog = backlog;
        }

        boolean hasRoom() {
            if (channel == null) {
                return waiting.size() < expectedStreams;
            }
            return channel.isActive()
                    && !backlog.isStarved()
                    && channel.pipeline().get(Http2FrameCodec.class)
                            instanceof Http2FrameCodec codec
                    && !codec.connection().goAwayReceived()
                    && openStreams < expectedStreams;
        }
    }

    private final UpstreamConnectionPool pool;
    private final Map<BackendInstance, List<PooledConnection>> connections = new HashMap<>();

    Http2ConnectionPool(UpstreamConnectionPool pool) {
        this.pool = pool;
    }

    void acquire(BackendInstance backend, int connectTimeoutMs, UpstreamListener listener) {
        List<PooledConnection> open = connections.computeIfAbsent(backend, _ -> new ArrayList<>());
        for (PooledConnection connection : open) {
            if (connection.hasRoom()) {
                if (connection.channel == null) {
                    connection.waiting.add(listener);
                } else {
                    openStream(backend, connection, listener);
                }
                return;
            }
        }
        PooledConnection next =
                new PooledConnection(
                        new Http2InputBacklog(pool.http2Input()),
                        open.isEmpty()
                                ? MAX_STREAMS
                                : Math.max(1, open.getFirst().expectedStreams));
        next.waiting.add(listener);
        open.add(next);
        pool.open(backend, connectTimeoutMs, new PendingConnect(backend, next, connectTimeoutMs));
    }

    private void remove(BackendInstance backend, PooledConnection connection) {
        List<PooledConnection> open = connections.get(backend);
        if (open != null && open.remove(connection) && open.isEmpty()) {
            connections.remove(backend);
        }
    }

    /// Only the first connection to a service stays open while it is idle.
    private void onStreamClosed(BackendInstance backend, PooledConnection connection) {
        if (--connection.openStreams == 0
                && connection.waiting.isEmpty()
                && connection.channel != null
                && connections.getOrDefault(backend, List.of()).indexOf(connection) > 0) {
            remove(backend, connection);
            connection.channel.close();
        }
    }

    private void openStream(
            BackendInstance backend, PooledConnection connection, UpstreamListener listener) {
        boolean reused = connection.requests++ > 0;
        connection.openStreams++;
        Http2UpstreamStream stream = new Http2UpstreamStream(backend, listener, reused);
        new Http2StreamChannelBootstrap(connection.channel)
                .handler(stream)
                .open()
                .addListener(
                        opened -> {
                            if (opened.isSuccess()) {
                                Http2StreamChannel channel = (Http2StreamChannel) opened.getNow();
                                UnreadOutputGuard.addToRelay(
                                        channel.pipeline(), pool.unreadOutput());
                                connection.backlog.add(channel, stream::failForMemory);
                                channel.closeFuture()
                                        .addListener(_ -> onStreamClosed(backend, connection));
                                listener.onConnected(stream);
                            } else {
                                onStreamClosed(backend, connection);
                                listener.onFailure(
                                        new UpstreamFailure(
                                                UpstreamFailure.Cause.CLOSED,
                                                "accepts no more HTTP/2 streams"));
                            }
                        });
    }

    /// A connection is ready once the service has sent its settings, which limit the streams.
    private final class PendingConnect extends ChannelInboundHandlerAdapter
            implements UpstreamConnectionPool.ConnectHandler {

        private final int timeoutMs;

        private final BackendInstance backend;
        private final PooledConnection connection;

        PendingConnect(BackendInstance backend, PooledConnection connection, int timeoutMs) {
            this.timeoutMs = timeoutMs;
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
                                                            .pushEnabled(false))
                                            .build(),
                                    connection.backlog,
                                    PendingConnect.this,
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
            channel.writeAndFlush(Http2InputBacklog.streamWindow());
            channel.closeFuture()
                    .addListener(
                            _ ->
                                    onFailure(
                                            new UpstreamFailure(
                                                    UpstreamFailure.Cause.REFUSED,
                                                    "did not start an HTTP/2 connection")));
            channel.eventLoop()
                    .schedule(
                            () -> {
                                if (connection.channel == null) {
                                    channel.close();
                                }
                            },
                            timeoutMs,
                            TimeUnit.MILLISECONDS);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof Http2SettingsFrame frame) {
                Long limit = frame.settings().maxConcurrentStreams();
                if (limit != null || connection.channel == null) {
                    connection.expectedStreams =
                            limit == null ? MAX_STREAMS : (int) Math.min(MAX_STREAMS, limit);
                }
                if (connection.channel == null) {
                    onReady(context.channel());
                }
            }
            context.fireChannelRead(message);
        }

        private void onReady(Channel channel) {
            if (connection.expectedStreams == 0) {
                channel.close();
                return;
            }
            connection.channel = channel;
            while (!connection.waiting.isEmpty()) {
                UpstreamListener listener = connection.waiting.poll();
                if (connection.hasRoom()) {
                    openStream(backend, connection, listener);
                } else {
                    acquire(backend, timeoutMs, listener);
                }
            }
        }

        @Override
        public void onFailure(UpstreamFailure failure) {
            remove(backend, connection);
            while (!connection.waiting.isEmpty()) {
                connection.waiting.poll().onFailure(failure);
            }
        }
    }
}
