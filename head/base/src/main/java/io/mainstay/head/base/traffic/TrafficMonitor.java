package io.mainstay.head.base.traffic;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.memory.HeapLimit;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Holds the protocols, connections and flows of one node, and computes their rates.
///
/// A rate covers the time since the sample before the last one: 5 to 10 s. Sampling and reading
/// take this object's lock; counting, connecting and disconnecting do not.
public final class TrafficMonitor {

    public static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(5);

    /// An item has at most 3 KiB, so a page fits into a response to another node.
    static final int PAGE_ITEMS = 300;

    final FlowTable flows;
    final MemoryTree memory;

    private final LongSupplier nanoTime;
    private final LongSupplier wallMs;
    private final Consumer<ProtocolTraffic> onNewProtocol;
    private final ConcurrentSkipListMap<Long, ClientTraffic> connections =
            new ConcurrentSkipListMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private final RecentNetworkClients networkClients = new RecentNetworkClients();

    // Guarded by this.
    private final SortedMap<String, ProtocolTraffic> protocols = new TreeMap<>();
    private long olderNanos;
    private long newerNanos;

    public TrafficMonitor(Clock clock, MemoryTree memory, MetricRegistry meters) {
        this(
                clock::nanoTime,
                clock::wallMs,
                protocol -> protocol.registerMetrics(meters),
                HeapLimit.TRAFFIC_FLOWS.intValue(),
                memory);
        meters.gauges(
                Metric.of(
                                "mainstay.memory.namespace.buffers",
                                "Memory of a namespace's connections and their buffers, by protocol.")
                        .withUnit("bytes"),
                series -> memoryByNamespace().forEach(series::accept));
    }

    /// Returns the bytes by label set. It omits connections that have not logged in.
    Map<Map<String, String>, Long> memoryByNamespace() {
        Map<Map<String, String>, Long> bytes = new HashMap<>();
        for (ClientTraffic connection : connections.values()) {
            String namespace = connection.payingNamespace();
            if (!namespace.isEmpty()) {
                bytes.merge(
                        Map.of(
                                MetricRegistry.NAMESPACE_LABEL,
                                namespace,
                                "protocol",
                                connection.protocolName()),
                        connection.memoryBytes(),
                        Long::sum);
            }
        }
        return bytes;
    }

    TrafficMonitor(
            LongSupplier nanoTime,
            LongSupplier wallMs,
            Consumer<ProtocolTraffic> onNewProtocol,
            int maxFlows,
            MemoryTree memory) {
        this.memory = memory;
        this.nanoTime = nanoTime;
        this.wallMs = wallMs;
        this.onNewProtocol = onNewProtocol;
        this.flows = new FlowTable(maxFlows);
        this.newerNanos = nanoTime.getAsLong();
        this.olderNanos = newerNanos - SAMPLE_INTERVAL.toNanos();
    }

    /// Returns the counters of a protocol. The first call registers its metrics.
    public synchronized ProtocolTraffic protocol(String name) {
        return protocols.computeIfAbsent(
                name,
                _ -> {
                    ProtocolTraffic created = new ProtocolTraffic(this, name);
                    onNewProtocol.accept(created);
                    return created;
                });
    }

    /// Closes the connections of these protocols, and rejects new ones until a call omits them. Repeat
    /// the call, since a connection may be accepted during it.
    public void rejectClientsOf(Set<String> names) {
        List<ProtocolTraffic> all;
        synchronized (this) {
            all = List.copyOf(protocols.values());
        }
        all.forEach(protocol -> protocol.setRejecting(names.contains(protocol.name())));
    }

    ClientTraffic add(
            ProtocolTraffic protocol,
            @Nullable SocketAddress remote,
            @Nullable SocketAddress local) {
        long id = lastId.incrementAndGet();
        ClientTraffic connection =
                new ClientTraffic(protocol, id, remote, local, wallMs.getAsLong());
        connections.put(id, connection);
        return connection;
    }

    boolean remove(long id) {
        ClientTraffic closed = connections.remove(id);
        if (closed != null && closed.isNetworkClient()) {
            networkClients.add(closed.report(SAMPLE_INTERVAL.toNanos()), nanoTime.getAsLong());
        }
        return closed != null;
    }

    /// Called every [#SAMPLE_INTERVAL].
    public synchronized void sample() {
        olderNanos = newerNanos;
        newerNanos = nanoTime.getAsLong();
        for (ProtocolTraffic protocol : protocols.values()) {
            protocol.requests.sample();
            protocol.errors.sample();
        }
        connections.values().forEach(ClientTraffic::sample);
        flows.sample();
        networkClients.expire(newerNanos);
    }

    private long windowNanos() {
        return Math.max(1, nanoTime.getAsLong() - olderNanos);
    }

    public synchronized TrafficPage<ProtocolReport> protocols() {
        long window = windowNanos();
        return new TrafficPage<>(
                protocols.values().stream().map(each -> each.report(window)).toList(), 0, false);
    }

    /// Lists connections, oldest first.
    ///
    /// @param protocol empty for all
    /// @param search a case-insensitive part of [ConnectionSnapshot#searchText]
    /// @param cursor 0, or [TrafficPage#next]
    public synchronized TrafficPage<ConnectionSnapshot> connections(
            String protocol, String search, long cursor) {
        long window = windowNanos();
        String wanted = search.toLowerCase(Locale.ROOT);
        return page(
                connections.tailMap(cursor, false),
                connection -> connection.report(window),
                report ->
                        (protocol.isEmpty() || protocol.equals(report.protocol()))
                                && (wanted.isEmpty()
                                        || report.searchText()
                                                .toLowerCase(Locale.ROOT)
                                                .contains(wanted)),
                false);
    }

    /// Lists one closed connection for each client that a network rule has admitted in the last hour.
    public TrafficPage<ConnectionSnapshot> recentNetworkClients(long cursor) {
        return page(
                networkClients.after(cursor),
                closed -> closed,
                _ -> true,
                networkClients.hasOverflowed());
    }

    /// Lists the flows of a namespace and of the virtual host with its name. For `default` it lists those of all virtual hosts.
    public synchronized TrafficPage<FlowReport> flows(String namespace, long cursor) {
        long window = windowNanos();
        boolean allVhosts = namespace.equals(NamespaceName.DEFAULT);
        return page(
                flows.after(cursor),
                flow -> new FlowReport(flow.key, flow.count.read(window), flow.errors.read(window)),
                report ->
                        report.key().scope().equals(namespace)
                                || (allVhosts && report.key().kind().isInVhost()),
                flows.hasOverflowed());
    }

    private static <S, T> TrafficPage<T> page(
            SortedMap<Long, S> sources,
            Function<S, T> report,
            Predicate<T> isWanted,
            boolean hasOverflowed) {
        List<T> items = new ArrayList<>();
        for (Map.Entry<Long, S> source : sources.entrySet()) {
            T item = report.apply(source.getValue());
            if (isWanted.test(item)) {
                items.add(item);
            }
            if (items.size() == PAGE_ITEMS) {
                return new TrafficPage<>(items, source.getKey(), hasOverflowed);
            }
        }
        return new TrafficPage<>(items, 0, hasOverflowed);
    }
}
