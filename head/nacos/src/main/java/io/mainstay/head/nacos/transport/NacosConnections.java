package io.mainstay.head.nacos.transport;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.rpc.GrpcCallAccount;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/// Tracks the session of each TCP connection on the gRPC port. Thread-safe.
final class NacosConnections extends ServerTransportFilter {
    private static final Attributes.Key<AtomicReference<NacosConnection>> SESSION =
            Attributes.Key.create("nacos-session");

    /// The time that clients get to move to another node.
    private static final long DRAIN_MS = 1_500;

    private final Authenticator authenticator;
    private final Clock clock;
    private final Set<NacosConnection> open = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
    private volatile boolean isStopping;

    NacosConnections(Authenticator authenticator, Clock clock) {
        this.authenticator = authenticator;
        this.clock = clock;
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        return transport.toBuilder().set(SESSION, new AtomicReference<>()).build();
    }

    /// @param transport `null` if the handshake has failed
    @Override
    public void transportTerminated(@Nullable Attributes transport) {
        AtomicReference<NacosConnection> session =
                transport == null ? null : transport.get(SESSION);
        NacosConnection connection = session == null ? null : session.get();
        if (connection != null) {
            connection.close();
        }
    }

    /// Returns the session of a call, and creates it for the first one. Call it on the event loop.
    NacosConnection of(Attributes transport, GrpcCallAccount call) {
        AtomicReference<NacosConnection> session = Objects.requireNonNull(transport.get(SESSION));
        NacosConnection connection = session.get();
        if (connection == null) {
            var remote =
                    (InetSocketAddress)
                            Objects.requireNonNull(transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            String ip = remote.getAddress().getHostAddress();
            connection =
                    new NacosConnection(
                            this,
                            clock.wallMs() + "_" + ip + "_" + remote.getPort(),
                            ip,
                            call,
                            authenticator);
            session.set(connection);
            open.add(connection);
        }
        return connection;
    }

    void onClosed(NacosConnection connection) {
        open.remove(connection);
        if (isStopping && open.isEmpty()) {
            drained.complete(true);
        }
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    boolean isStopping() {
        return isStopping;
    }

    void resetAll() {
        open.forEach(connection -> connection.execute(connection::reset));
    }

    /// Sends the clients to other nodes, and waits briefly until they have left.
    void drain() {
        isStopping = true;
        if (!open.isEmpty()) {
            resetAll();
            drained.completeOnTimeout(false, DRAIN_MS, TimeUnit.MILLISECONDS).join();
        }
    }
}
