package io.mainstay.server.traffic;

import io.mainstay.common.NodeServices;
import io.mainstay.common.memory.HeapLimit;
import io.mainstay.head.base.traffic.ClusterTraffic;
import io.mainstay.head.base.traffic.ClusterTraffic.Reports;
import io.mainstay.head.base.traffic.ConnectionSnapshot;
import io.mainstay.head.base.traffic.FlowReport;
import io.mainstay.head.base.traffic.ProtocolReport;
import io.mainstay.head.base.traffic.TrafficMonitor;
import io.mainstay.head.base.traffic.TrafficPage;
import io.mainstay.kernel.rpc.PagedGather;
import io.mainstay.kernel.rpc.PagedGather.NodePages;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.server.traffic.TrafficRpc.PageRequest;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// Reads the [TrafficMonitor] of every node, page by page, and serves this node's. Thread-safe.
public final class ClusterTrafficCollector implements ClusterTraffic {

    /// Bounds the heap of one request. The nodes share it equally.
    private static final int MAX_ITEMS = HeapLimit.TRAFFIC_ITEMS.intValue();

    /// Takes the place of a protocol in a request for connections. A node of release 0.4.0 finds none.
    private static final String RECENT_NETWORK_CLIENTS = "recent network clients";

    private final PeerRpc rpc;
    private final String nodeName;

    private ClusterTrafficCollector(PeerRpc rpc, String nodeName) {
        this.rpc = rpc;
        this.nodeName = nodeName;
    }

    /// Registers the [TrafficMonitor] and the [ClusterTraffic] of a node.
    public static void start(NodeServices services, String nodeName, TrafficMonitor monitor) {
        PeerRpc rpc = services.get(PeerRpc.class);
        rpc.serve(TrafficRpc.PROTOCOLS, (_, _, done) -> done.accept(monitor.protocols()));
        rpc.serve(
                TrafficRpc.CONNECTIONS,
                (_, page, done) ->
                        done.accept(
                                page.scope().equals(RECENT_NETWORK_CLIENTS)
                                        ? monitor.recentNetworkClients(page.cursor())
                                        : monitor.connections(
                                                page.scope(), page.search(), page.cursor())));
        rpc.serve(
                TrafficRpc.FLOWS,
                (_, page, done) -> done.accept(monitor.flows(page.scope(), page.cursor())));
        services.get(ServiceRuntime.class).every(TrafficMonitor.SAMPLE_INTERVAL, monitor::sample);
        services.register(TrafficMonitor.class, monitor);
        services.register(ClusterTraffic.class, new ClusterTrafficCollector(rpc, nodeName));
    }

    @Override
    public CompletableFuture<Reports<ProtocolReport>> protocols() {
        return collect(TrafficRpc.PROTOCOLS, new PageRequest("", "", 0));
    }

    @Override
    public CompletableFuture<Reports<ConnectionSnapshot>> connections(
            String protocol, String search) {
        return collect(TrafficRpc.CONNECTIONS, new PageRequest(protocol, search, 0));
    }

    @Override
    public CompletableFuture<Reports<ConnectionSnapshot>> recentNetworkClients() {
        return connections(RECENT_NETWORK_CLIENTS, "");
    }

    @Override
    public CompletableFuture<Reports<FlowReport>> flows(String namespace) {
        return collect(TrafficRpc.FLOWS, new PageRequest(namespace, "", 0));
    }

    private <T> CompletableFuture<Reports<T>> collect(
            RpcMethod<PageRequest, TrafficPage<T>> method, PageRequest first) {
        List<Integer> nodes = new ArrayList<>(new TreeSet<>(rpc.transport().others()));
        Reports<T> reports = new Reports<>(new TreeMap<>(), new ArrayList<>());
        nodes.add(rpc.transport().self());
        int maxItems = MAX_ITEMS / nodes.size();
        PagedGather<PageRequest, TrafficPage<T>> gather =
                new PagedGather<>(
                        rpc,
                        method,
                        first,
                        pages -> {
                            long cursor = pages.getLast().next();
                            return cursor == 0 || countItems(pages) >= maxItems
                                    ? null
                                    : new PageRequest(first.scope(), first.search(), cursor);
                        });
        return gather.from(nodes)
                .thenApply(
                        all -> {
                            all.forEach(node -> addTo(reports, node));
                            return reports;
                        });
    }

    private static <T> int countItems(List<TrafficPage<T>> pages) {
        return pages.stream().mapToInt(page -> page.items().size()).sum();
    }

    private <T> void addTo(Reports<T> reports, NodePages<TrafficPage<T>> node) {
        String name =
                rpc.transport().others().isEmpty()
                        ? nodeName
                        : rpc.transport().displayName(node.node());
        List<T> items = reports.byNode().computeIfAbsent(name, _ -> new ArrayList<>());
        node.pages().forEach(page -> items.addAll(page.items()));
        if (problemOf(node) instanceof String problem) {
            reports.warnings().add("Traffic of %s is incomplete: %s.".formatted(name, problem));
        }
    }

    private static <T> @Nullable String problemOf(NodePages<TrafficPage<T>> node) {
        if (!node.isComplete()) {
            return "the node did not respond";
        }
        TrafficPage<T> last = node.pages().getLast();
        if (last.next() != 0) {
            return "only its oldest %d entries were read".formatted(countItems(node.pages()));
        }
        return last.hasOverflowed() ? "the node had more entries than it can count" : null;
    }
}
