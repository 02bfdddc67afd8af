package io.mainstay.kernel.cluster;

import io.mainstay.common.NodeOutage;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;
import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Decides whether this node has a [NodeOutage], by comparing its [LinkReport] with those of the
/// other nodes.
///
/// Two nodes are *linked* if each can open connections to the other. Nodes that serve clients must
/// be linked, because deliveries, replies and callbacks pass directly between them.
///
/// | outage | for five seconds |
/// |---|---|
/// | `NO_MAJORITY` | this node is not linked to a majority, and the others may be one |
/// | `MISSING_LINK` | a node without a local fault has more links |
/// | `TOO_SLOW`, `REPLICA_FAULT` | this node has that local fault, and another node serves |
///
/// Each rule needs a node that may be better off, so a local fault that all nodes share is no outage. Links
/// to a node without a majority do not count, or every node that misses it would have an outage.
///
/// [#tick] is called by one thread; the other methods are thread-safe.
public final class OutageDetector {

    private static final Logger LOG = LoggerFactory.getLogger(OutageDetector.class);

    /// Outlasts the difference between the reconnects of two links after a partition.
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// A majority that refuses connections has stopped, or is behind a firewall that rejects them.
    /// That is a fault for this long, so that clients try the other nodes once and can then return.
    private static final long REFUSED_NANOS = GRACE_NANOS + TimeUnit.SECONDS.toNanos(10);

    /// A longer time between ticks is a pause of this node, after which its links return.
    private static final long MAX_TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The time for which the report of an unreachable node counts. One that can still call this
    /// node renews it.
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    /// @param peers the other nodes
    /// @param voters the voters of `meta`
    /// @param silentMs see [io.mainstay.kernel.peer.TcpPeerLink#silentMs]
    public record Topology(
            IntSupplier self,
            Supplier<List<Integer>> peers,
            Supplier<List<Integer>> voters,
            IntToLongFunction silentMs) {}

    private record Received(LinkReport report, long atNanos) {}

    private final Topology topology;
    private final PeerCalls calls;
    private final Clock clock;
    private final Map<Integer, Received> reports = new ConcurrentHashMap<>();
    private volatile LinkReport own = new LinkReport(List.of(), 0, false, NodeOutage.NONE);
    private boolean hasTicked;
    private long tickedAt;
    private long reportedAt;
    private long faultyNanos;
    private long noMajorityNanos;

    public OutageDetector(Topology topology, PeerCalls calls, Clock clock) {
        this.topology = topology;
        this.calls = calls;
        this.clock = clock;
        this.tickedAt = clock.nanoTime();
        this.reportedAt = tickedAt - REPORT_INTERVAL_NANOS;
    }

    private CompletionStage<ByteBuffer> onCall(int node, ByteBuffer request) {
        onReport(node, request);
        return CompletableFuture.completedFuture(LinkReport.CODEC.encode(own));
    }

    private void onReport(int node, ByteBuffer report) {
        reports.put(node, new Received(LinkReport.CODEC.decode(report), clock.nanoTime()));
    }

    /// Updates the verdict, and exchanges reports once a second and after each change.
    ///
    /// @param localFault `TOO_SLOW`, `REPLICA_FAULT` or `NONE`
    public void tick(NodeOutage localFault) {
        long now = clock.nanoTime();
        reports.entrySet()
                .removeIf(
                        each ->
                                !isReachable(each.getKey())
                                        && now - each.getValue().atNanos >= MAX_AGE_NANOS);
        int links = countLinks();
        long elapsedNanos = Math.min(now - tickedAt, MAX_TICK_NANOS);
        noMajorityNanos =
                links == 0 && !topology.peers.get().isEmpty() ? noMajorityNanos + elapsedNanos : 0;
        NodeOutage fault = findFault(links, localFault);
        faultyNanos = fault == NodeOutage.NONE ? 0 : faultyNanos + elapsedNanos;
        tickedAt = now;
        LinkReport before = own;
        own =
                new LinkReport(
                        reachable(),
                        links,
                        localFault != NodeOutage.NONE,
                        faultyNanos >= GRACE_NANOS ? fault : NodeOutage.NONE);
        if (!hasTicked) {
            hasTicked = true;
            calls.serve(CallKind.LINKS, this::onCall);
        }
        if (own.outage() != before.outage()) {
            logChange();
        }
        if (!own.equals(before) || now - reportedAt >= REPORT_INTERVAL_NANOS) {
            reportedAt = now;
            own.reachable().forEach(this::exchange);
        }
    }

    private NodeOutage findFault(int links, NodeOutage localFault) {
        if (isIsolated() || (noMajorityNanos > 0 && noMajorityNanos < REFUSED_NANOS)) {
            return NodeOutage.NO_MAJORITY;
        }
        if (localFault != NodeOutage.NONE && doesAnotherServe()) {
            return localFault;
        }
        return anyReport(other -> other.links() > links && !other.hasLocalFault())
                ? NodeOutage.MISSING_LINK
                : NodeOutage.NONE;
    }

    private void logChange() {
        if (own.outage() == NodeOutage.NONE) {
            LOG.info("This node serves clients again");
        } else {
            LOG.warn(
                    "This node disconnects its clients, so that they use another: it {}. Nodes without a link: {}",
                    own.outage().description(),
                    unlinkedNodes().stream().map(calls::displayName).toList());
        }
    }

    private void exchange(int node) {
        calls.call(node, CallKind.LINKS, LinkReport.CODEC.encode(own), CALL_TIMEOUT)
                .thenAccept(response -> onReport(node, response));
    }

    private int self() {
        return topology.self.getAsInt();
    }

    private List<Integer> reachable() {
        return topology.peers.get().stream().filter(this::isReachable).toList();
    }

    private boolean isReachable(int node) {
        return topology.silentMs.applyAsLong(node) == 0;
    }

    /// A node that has not reported, because it is starting, is assumed to reach this one.
    private boolean isLinked(int node) {
        Received last = reports.get(node);
        return node == self()
                || (isReachable(node)
                        && (last == null || last.report.reachable().contains(self())));
    }

    private int countLinks() {
        if (!isMajority(this::isLinked)) {
            return 0;
        }
        return 1
                + (int)
                        reports.entrySet().stream()
                                .filter(each -> each.getValue().report.links() > 0)
                                .filter(each -> isLinked(each.getKey()))
                                .count();
    }

    private boolean isMajority(Predicate<Integer> nodes) {
        List<Integer> voters = topology.voters.get();
        return voters.stream().filter(nodes).count() > voters.size() / 2;
    }

    private boolean anyReport(Predicate<LinkReport> condition) {
        return reports.values().stream().map(Received::report).anyMatch(condition);
    }

    /// Whether this node is not linked to a majority at this moment, while the other nodes may be
    /// one. A node whose host refuses connections is down.
    public boolean isIsolated() {
        return !isMajority(this::isLinked)
                && isMajority(
                        node ->
                                node != self()
                                        && topology.silentMs.applyAsLong(node) != Long.MAX_VALUE);
    }

    /// Whether another node is known to serve clients. An isolated node cannot know that.
    public boolean doesAnotherServe() {
        return anyReport(LinkReport::isServing);
    }

    /// Returns the outage of any node; `NONE` if it has not reported.
    public NodeOutage outageOf(int node) {
        if (node == self()) {
            return own.outage();
        }
        return reports.get(node) instanceof Received last ? last.report.outage() : NodeOutage.NONE;
    }

    public List<Integer> unlinkedNodes() {
        return topology.peers.get().stream().filter(node -> !isLinked(node)).toList();
    }
}
