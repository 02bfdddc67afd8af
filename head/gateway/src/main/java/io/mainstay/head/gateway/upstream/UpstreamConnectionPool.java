package io.mainstay.head.gateway.upstream;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.head.gateway.http1.Http1MessageReader;
import io.mainstay.head.gateway.http1.HttpHeadWriter;
import io.mainstay.head.gateway.upstream.UpstreamFailure.Cause;
import io.mainstay.head.tcp.UnreadOutputGuard;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import javax.net.ssl.SSLParameters;

/// Pools the upstream connections of one event loop. A client and its upstream connections share a
/// loop, so no thread handoff or lock is needed. The most recently used idle connection is taken
/// first, which lets older ones expire.
public final class UpstreamConnectionPool {

    private static final int MAX_IDLE = 512;
    private static final int MIN_READ_BYTES = 512;
    private static final int INITIAL_READ_BYTES = 4 << 10;
    private static final int MAX_READ_BYTES = 64 << 10;

    /// Provides the TLS contexts for upstream connections.
    public interface TlsContextProvider {

        /// @param certificate the name of the client certificate to present, or empty for none
        /// @throws IOException if the certificate is unusable
        SslContext context(String certificate) throws IOException;
    }

    /// The state shared by the pools of all event loops.
    ///
    /// @param tls for services that use TLS
    /// @param unreadOutput for the bytes that a client or service has not read
    /// @param http2Input see [Http2InputBacklog]
    public record Context(
            DnsCache dns,
            OutboundPolicy policy,
            Clock clock,
            TlsContextProvider tls,
            MemoryPool unreadOutput,
            MemoryPool http2Input) {

        public static Context of(
                Threads threads,
                OutboundPolicy policy,
                Clock clock,
                TlsContextProvider tls,
                MemoryPool unreadOutput,
                MemoryPool http2Input) {
            return new Context(
                    new DnsCache(threads, clock), policy, clock, tls, unreadOutput, http2Input);
        }
    }

    private final EventLoop loop;
    private final Class<? extends Channel> channelType;
    private final Context shared;
    private final HttpHeadWriter headWriter = new HttpHeadWriter();
    private final Http2ConnectionPool http2Pool;
    private final Map<BackendInstance, ArrayDeque<Http1UpstreamConnection>> idle = new HashMap<>();

    /// @param channelType the socket channel class that matches the event loop
    public UpstreamConnectionPool(
            EventLoop loop, Class<? extends Channel> channelType, Context shared) {
        this.http2Pool = new Http2ConnectionPool(this);
        this.loop = loop;
        this.channelType = channelType;
        this.shared = shared;
    }

    MemoryPool http2Input() {
        return shared.http2Input();
    }

    MemoryPool unreadOutput() {
        return shared.unreadOutput();
    }

    HttpHeadWriter headWriter() {
        return headWriter;
    }

    /// Like [#acquire], but opens a stream on a multiplexed HTTP/2 connection.
    public void acquireStream(
            BackendInstance backend, int connectTimeoutMs, UpstreamListener listener) {
        http2Pool.acquire(backend, connectTimeoutMs, listener);
    }

    /// Gives `listener` a connection or a failure, now or later.
    ///
    /// @param newConnection whether to bypass the idle connections
    /// @param connectTimeoutMs the timeout for opening a connection
    public void acquire(
            BackendInstance backend,
            boolean newConnection,
            int connectTimeoutMs,
            UpstreamListener listener) {
        Http1UpstreamConnection pooled = newConnection ? null : pollIdle(backend);
        if (pooled != null) {
            pooled.assign(listener);
            listener.onConnected(pooled);
            return;
        }
        Http1UpstreamConnection connection = new Http1UpstreamConnection(backend, this);
        open(
                backend,
                connectTimeoutMs,
                new ConnectHandler() {
                    @Override
                    public ChannelHandler handler() {
                        return connection;
                    }

                    @Override
                    public void onConnected(Channel channel) {
                        connection.assign(listener);
                        listener.onConnected(connection);
                    }

                    @Override
                    public void onFailure(UpstreamFailure failure) {
                        listener.onFailure(failure);
                    }
                });
    }

    /// Opens a connection before a request needs it, unless a recently used one is idle. Called
    /// periodically.
    public void preconnect(BackendInstance backend, int connectTimeoutMs) {
        ArrayDeque<Http1UpstreamConnection> idleConnections = idle.get(backend);
        if (idleConnections != null
                && !idleConnections.isEmpty()
                && shared.clock.nanoTime() - idleConnections.peekLast().idleSinceNanos()
                        < backend.idleTimeoutNanos() / 2) {
            return;
        }
        Http1UpstreamConnection connection = new Http1UpstreamConnection(backend, this);
        open(
                backend,
                connectTimeoutMs,
                new ConnectHandler() {
                    @Override
                    public ChannelHandler handler() {
                        return connection;
                    }

                    @Override
                    public void onConnected(Channel channel) {
                        connection.markPreconnected();
                        release(connection);
                    }

                    @Override
                    public void onFailure(UpstreamFailure failure) {
                        // Ignored; the next request will detect the failure.
                    }
                });
    }

    /// Sets up a new connection and receives the result of the connect.
    interface ConnectHandler {
        ChannelHandler handler();

        void onConnected(Channel channel);

        void onFailure(UpstreamFailure failure);

        /// Returns the protocol to negotiate with ALPN, or an empty string for HTTP/1.1.
        default String protocol() {
            return "";
        }
    }

    void open(BackendInstance backend, int connectTimeoutMs, ConnectHandler connectHandler) {
        CompletableFuture<List<InetAddress>> addresses = shared.dns.resolve(backend.host());
        if (addresses.isDone() && !addresses.isCompletedExceptionally()) {
            connect(backend, addresses.join(), 0, connectTimeoutMs, connectHandler);
            return;
        }
        addresses.whenComplete(
                (found, failed) ->
                        loop.execute(
                                () -> {
                                    if (found == null) {
                                        connectHandler.onFailure(
                                                new UpstreamFailure(
                                                        Cause.UNKNOWN_HOST,
                                                        "has a host name that cannot be resolved"));
                                    } else {
                                        connect(
                                                backend,
                                                found,
                                                0,
                                                connectTimeoutMs,
                                                connectHandler);
                                    }
                                }));
    }

    private @Nullable Http1UpstreamConnection pollIdle(BackendInstance backend) {
        ArrayDeque<Http1UpstreamConnection> idleConnections = idle.get(backend);
        long now = shared.clock.nanoTime();
        while (idleConnections != null && !idleConnections.isEmpty()) {
            Http1UpstreamConnection newest = idleConnections.pollLast();
            if (newest.isActive() && now - newest.idleSinceNanos() < backend.idleTimeoutNanos()) {
                return newest;
            }
            // The remaining connections have been idle even longer.
            newest.context().close();
        }
        return null;
    }

    private void connect(
            BackendInstance backend,
            List<InetAddress> addresses,
            int index,
            int connectTimeoutMs,
            ConnectHandler connectHandler) {
        InetAddress address = addresses.get(index);
        Optional<String> rejection =
                shared.policy.rejectionReason(
                        backend.host(), address, backend.port(), backend.isConfigured());
        if (rejection.isPresent() && index + 1 < addresses.size()) {
            // An allow-list may cover only some of a host's addresses, such as those of IPv4.
            connect(backend, addresses, index + 1, connectTimeoutMs, connectHandler);
            return;
        }
        if (rejection.isPresent()) {
            connectHandler.onFailure(
                    new UpstreamFailure(
                            Cause.FORBIDDEN, "is not an allowed gateway target", rejection.get()));
            return;
        }
        SslContext tls;
        try {
            tls = backend.secure() ? shared.tls.context(backend.certificate()) : null;
        } catch (IOException e) {
            connectHandler.onFailure(
                    new UpstreamFailure(
                            Cause.TLS,
                            "was not called: the gateway cannot load its TLS certificate",
                            String.valueOf(e.getMessage())));
            return;
        }
        ChannelFuture connecting =
                new Bootstrap()
                        .group(loop)
                        .channel(channelType)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMs)
                        .option(
                                ChannelOption.WRITE_BUFFER_WATER_MARK,
                                Http1MessageReader.WATER_MARK)
                        .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                        .option(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new AdaptiveRecvByteBufAllocator(
                                        MIN_READ_BYTES, INITIAL_READ_BYTES, MAX_READ_BYTES))
                        .handler(initializer(backend, tls, connectHandler))
                        .connect(new InetSocketAddress(address, backend.port()));
        connecting.addListener(
                connected -> {
                    if (connected.isSuccess()) {
                        awaitHandshake(connecting.channel(), connectHandler);
                    } else if (index + 1 < addresses.size()) {
                        connect(backend, addresses, index + 1, connectTimeoutMs, connectHandler);
                    } else {
                        boolean timedOut = connected.cause() instanceof ConnectTimeoutException;
                        connectHandler.onFailure(
                                timedOut
                                        ? new UpstreamFailure(
                                                Cause.CONNECT_TIMEOUT,
                                                "did not accept a connection within "
                                                        + connectTimeoutMs
                                                        + " ms")
                                        : new UpstreamFailure(
                                                Cause.REFUSED,
                                                "refused the connection or is unreachable"));
                    }
                });
    }

    private ChannelInitializer<Channel> initializer(
            BackendInstance backend, @Nullable SslContext context, ConnectHandler connectHandler) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                if (context != null) {
                    SslHandler tls =
                            context.newHandler(channel.alloc(), backend.host(), backend.port());
                    if (!connectHandler.protocol().isEmpty()) {
                        SSLParameters parameters = tls.engine().getSSLParameters();
                        parameters.setApplicationProtocols(
                                new String[] {connectHandler.protocol()});
                        tls.engine().setSSLParameters(parameters);
                    }
                    channel.pipeline().addLast(tls);
                }
                UnreadOutputGuard.addToRelay(channel.pipeline(), unreadOutput());
                channel.pipeline().addLast(connectHandler.handler());
            }
        };
    }

    private static void awaitHandshake(Channel channel, ConnectHandler connectHandler) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            connectHandler.onConnected(channel);
            return;
        }
        tls.handshakeFuture()
                .addListener(
                        handshake -> {
                            if (handshake.isSuccess()) {
                                connectHandler.onConnected(channel);
                            } else {
                                channel.close();
                                connectHandler.onFailure(
                                        new UpstreamFailure(
                                                Cause.TLS,
                                                "failed the TLS handshake",
                                                String.valueOf(handshake.cause().getMessage())));
                            }
                        });
    }

    void release(Http1UpstreamConnection connection) {
        ArrayDeque<Http1UpstreamConnection> idleConnections =
                idle.computeIfAbsent(connection.backend(), _ -> new ArrayDeque<>());
        if (idleConnections.size() >= MAX_IDLE) {
            connection.context().close();
            return;
        }
        connection.setAutoRead(true);
        connection.markIdle(shared.clock.nanoTime());
        idleConnections.addLast(connection);
    }

    void onConnectionClosed(Http1UpstreamConnection connection) {
        ArrayDeque<Http1UpstreamConnection> idleConnections = idle.get(connection.backend());
        if (idleConnections != null && idleConnections.remove(connection)) {
            connection
                    .backend()
                    .onIdleConnectionClosed(shared.clock.nanoTime() - connection.idleSinceNanos());
            if (idleConnections.isEmpty()) {
                idle.remove(connection.backend());
            }
        }
    }

    /// Closes the connections that have been idle for too long. Called periodically.
    public void closeExpired() {
        long now = shared.clock.nanoTime();
        for (ArrayDeque<Http1UpstreamConnection> idleConnections : List.copyOf(idle.values())) {
            Http1UpstreamConnection oldest = idleConnections.peekFirst();
            while (oldest != null
                    && now - oldest.idleSinceNanos() > oldest.backend().idleTimeoutNanos()) {
                idleConnections.pollFirst().context().close();
                oldest = idleConnections.peekFirst();
            }
        }
    }
}
