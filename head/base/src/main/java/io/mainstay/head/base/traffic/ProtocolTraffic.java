package io.mainstay.head.base.traffic;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the traffic of one protocol on this node, over all its ports. Thread-safe.
public final class ProtocolTraffic {

    /// The heap of an idle connection of a binary protocol.
    public static final int CONNECTION_BYTES = 4 << 10;

    /// The heap that TLS adds to a connection.
    public static final int TLS_BYTES = 10 << 10;

    /// A protocol may always have this many connections.
    private static final int RESERVED_CONNECTIONS = 64;

    /// Its connections may also always take this fraction of the heap.
    private static final int RESERVED_HEAP_DIVISOR = 512;

    final TrafficMonitor monitor;
    final RateCounter requests = new RateCounter();
    final RateCounter errors = new RateCounter();

    private final String name;
    private final AtomicLong opened = new AtomicLong();
    private final AtomicLong connections = new AtomicLong();
    private final List<Runnable> disconnectors = new CopyOnWriteArrayList<>();
    private volatile boolean isRejecting;

    ProtocolTraffic(TrafficMonitor monitor, String name) {
        this.monitor = monitor;
        this.name = name;
    }

    /// Returns counters for a server outside a node, which are never read.
    public static ProtocolTraffic untracked(String name) {
        return new ProtocolTraffic(
                new TrafficMonitor(() -> 0, () -> 0, _ -> {}, 0, MemoryTree.ofJvm(0)), name);
    }

    public String name() {
        return name;
    }

    /// Returns the memory to which a server charges the buffers of its clients.
    public MemoryTree memory() {
        return monitor.memory;
    }

    /// Returns this protocol's part of a pool that all protocols share.
    public MemoryPool pool(PoolKind kind) {
        return monitor.memory.pool(kind).partOf(name);
    }

    /// Whether clients must use another node, see [TrafficMonitor#rejectClientsOf].
    public boolean isRejecting() {
        return isRejecting;
    }

    /// Adds a task that closes all connections of a server while this protocol [#isRejecting]. It must not block.
    public void addDisconnector(Runnable task) {
        disconnectors.add(task);
    }

    public void setRejecting(boolean rejects) {
        isRejecting = rejects;
        if (rejects) {
            disconnectors.forEach(Runnable::run);
        }
    }

    public boolean hasMemoryForConnection() {
        MemoryPool part = pool(PoolKind.CONNECTIONS);
        return connections.get() < RESERVED_CONNECTIONS
                || part.usedBytes() < memory().heapBytes() / RESERVED_HEAP_DIVISOR
                || !part.isFull();
    }

    /// Lists a new connection until [ClientTraffic#onClosed].
    public ClientTraffic open(@Nullable SocketAddress remote, @Nullable SocketAddress local) {
        opened.incrementAndGet();
        connections.incrementAndGet();
        return monitor.add(this, remote, local);
    }

    /// Like the other `open`, and charges the connection's heap until it closes.
    public ClientTraffic open(
            @Nullable SocketAddress remote, @Nullable SocketAddress local, int heapBytes) {
        ClientTraffic connection = open(remote, local);
        connection.charge(pool(PoolKind.CONNECTIONS), heapBytes);
        return connection;
    }

    /// Returns counters for requests that belong to no connection, as over UDP.
    public ClientTraffic connectionless() {
        return new ClientTraffic(this, 0, null, null, 0);
    }

    ProtocolTraffic moveConnectionTo(String otherName) {
        ProtocolTraffic other = monitor.protocol(otherName);
        connections.decrementAndGet();
        other.opened.incrementAndGet();
        other.connections.incrementAndGet();
        return other;
    }

    /// Returns false if the connection was closed before.
    boolean onClosed(long id) {
        boolean wasOpen = monitor.remove(id);
        if (wasOpen) {
            connections.decrementAndGet();
        }
        return wasOpen;
    }

    void registerMetrics(MetricRegistry meters) {
        meters.counter(
                metric("requests", "Requests received from clients, by protocol."),
                requests::total);
        meters.counter(
                metric("errors", "Requests that were rejected or failed, by protocol."),
                errors::total);
        meters.counter(
                metric("connections.opened", "Accepted client connections, by protocol."),
                opened::get);
        meters.gauge(
                metric("connections", "Open client connections, by protocol."), connections::get);
        meters.gauge(
                metric(
                                "memory",
                                "Memory of connections and their buffers in the pools that protocols share, by protocol.")
                        .withUnit("bytes"),
                () -> monitor.memory.pools().usedBytesOf(name));
    }

    private Metric metric(String suffix, String description) {
        return Metric.of("mainstay.protocol." + suffix, description).withLabel("protocol", name);
    }

    ProtocolReport report(long windowNanos) {
        return new ProtocolReport(
                name, connections.get(), requests.read(windowNanos), errors.read(windowNanos));
    }
}
