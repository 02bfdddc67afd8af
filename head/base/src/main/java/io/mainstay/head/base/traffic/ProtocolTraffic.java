package io.mainstay.head.base.traffic;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.memory.MemoryTree;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the traffic of one protocol on this node, over all its ports. Thread-safe.
public final class ProtocolTraffic {

    final TrafficMonitor monitor;
    final RateCounter requests = new RateCounter();
    final RateCounter errors = new RateCounter();

    private final String name;
    private final AtomicLong opened = new AtomicLong();
    private final AtomicLong connections = new AtomicLong();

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

    /// Lists a new connection until [ClientTraffic#onClosed].
    public ClientTraffic open(@Nullable SocketAddress remote, @Nullable SocketAddress local) {
        opened.incrementAndGet();
        connections.incrementAndGet();
        return monitor.add(this, remote, local);
    }

    ProtocolTraffic moveConnectionTo(String otherName) {
        ProtocolTraffic other = monitor.protocol(otherName);
        connections.decrementAndGet();
        other.opened.incrementAndGet();
        other.connections.incrementAndGet();
        return other;
    }

    void onClosed(long id) {
        if (monitor.remove(id)) {
            connections.decrementAndGet();
        }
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
    }

    private Metric metric(String suffix, String description) {
        return Metric.of("mainstay.protocol." + suffix, description).withLabel("protocol", name);
    }

    ProtocolReport report(long windowNanos) {
        return new ProtocolReport(
                name, connections.get(), requests.read(windowNanos), errors.read(windowNanos));
    }
}
