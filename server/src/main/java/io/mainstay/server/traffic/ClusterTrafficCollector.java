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
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.server.traffic.TrafficRpc.PageRequest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// Reads the [TrafficMonitor] of every node, page by page, and serves this node's. Thread-safe.
public final class ClusterTrafficCollector implements ClusterTraffic {

    /// Bounds the heap of one request. The nodes share it equally.
    private static final int MAX_ITEMS = HeapLimit.TRAFFIC_ITEMS.intValue();

    private final PeerRpc rpc;
    private final String nodeName;
    private final BooleanSupplier isFinalized;

    private ClusterTrafficCollector(PeerRpc rpc, String nodeName, BooleanSupplier isFinalized) {
        this.rpc = rpc;
        this.nodeName = nodeName;
        this.isFinalized = isFinalized;
    }

    /// Registers the [TrafficMonitor] and the [ClusterTraffic] of a node.
    public static void start(NodeServices services, String nodeName, TrafficMonitor monitor) {
        PeerRpc rpc = services.get(PeerRpc.class);
        PlacementMachine placement = services.get(PlacementMachine.class);
        rpc.serve(TrafficRpc.PROTOCOLS, (_, _, done) -> done.accept(monitor.protocols()));
        rpc.serve(
                TrafficRpc.CONNECTIONS,
                (_, page, done) ->
                        done.accept(
                                monitor.connections(page.scope(), page.search(), page.cursor())));
        rpc.serve(
                TrafficRpc.FLOWS,
                (_, page, done) -> done.accept(monitor.flows(page.scope(), page.cursor())));
        services.get(ServiceRuntime.class).every(TrafficMonitor.SAMPLE_INTERVAL, monitor::sample);
        services.register(TrafficMonitor.class, monitor);
        services.register(
                ClusterTraffic.class,
                new ClusterTrafficCollector(
                        rpc, nodeName, () -> placement.placement().level() >= FormatLevel.V0_3));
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
    public CompletableFuture<Reports<FlowReport>> flows(String namespace) {
        return collect(TrafficRpc.FLOWS, new PageRequest(namespace, "", 0));
    }

    private <T> CompletableFuture<Reports<T>> collect(
            RpcMethod<PageRequest, TrafficPage<T>> method, PageRequest first) {
        List<Integer> nodes = new ArrayList<>(new TreeSet<>(rpc.transport().others()));
        Reports<T> reports = new Reports<>(new TreeMap<>(), new ArrayList<>());
        if (!nodes.isEmpty() && !isFinalized.getAsBoolean()) {
            nodes.clear();
            reports.warnings()
                    .add("Traffic of other nodes is missing until 'mainstay cluster finalize'.");
        }
        nodes.add(rpc.transport().self());
        CompletableFuture<Reports<T>> all = CompletableFuture.completedFuture(reports);
        for (int node : nodes) {
            NodeReader<T> reader = new NodeReader<>(node, method, first, MAX_ITEMS / nodes.size());
            all = all.thenCombine(reader.readAll(), reader::addTo);
        }
        return all;
    }

    /// Reads the pages of one node, one at a time.
    private final class NodeReader<T> {
        private final int node;
        private final RpcMethod<PageRequest, TrafficPage<T>> method;
        private final int maxItems;
        private final List<T> items = new ArrayList<>();

        /// Completes with the reason why items are missing, or with an empty string.
        private final CompletableFuture<String> done = new CompletableFuture<>();

        private PageRequest next;

        NodeReader(
                int node,
                RpcMethod<PageRequest, TrafficPage<T>> method,
                PageRequest first,
                int maxItems) {
            this.node = node;
            this.method = method;
            this.next = first;
            this.maxItems = maxItems;
        }

        /// This node responds synchronously, so its pages are read in a loop instead of recursively.
        CompletableFuture<String> readAll() {
            while (!done.isDone()) {
                CompletableFuture<Optional<TrafficPage<T>>> response = new CompletableFuture<>();
                rpc.call(node, method, next, response::complete);
                CompletableFuture<Void> handled = response.thenAccept(this::onPage);
                if (!handled.isDone()) {
                    var _ = handled.thenRun(this::readAll);
                    break;
                }
            }
            return done;
        }

        private void onPage(Optional<TrafficPage<T>> response) {
            if (response.isEmpty()) {
                done.complete("the node did not respond");
                return;
            }
            TrafficPage<T> page = response.get();
            items.addAll(page.items());
            next = new PageRequest(next.scope(), next.search(), page.next());
            if (page.next() == 0) {
                done.complete(
                        page.hasOverflowed() ? "the node had more flows than it can count" : "");
            } else if (items.size() >= maxItems) {
                done.complete("only its oldest %d entries were read".formatted(items.size()));
            }
        }

        Reports<T> addTo(Reports<T> reports, String problem) {
            String name =
                    rpc.transport().others().isEmpty()
                            ? nodeName
                            : rpc.transport().displayName(node);
            reports.byNode().computeIfAbsent(name, _ -> new ArrayList<>()).addAll(items);
            if (!problem.isEmpty()) {
                reports.warnings().add("Traffic of %s is incomplete: %s.".formatted(name, problem));
            }
            return reports;
        }
    }
}
