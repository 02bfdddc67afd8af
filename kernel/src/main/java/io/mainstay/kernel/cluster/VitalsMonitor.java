package io.mainstay.kernel.cluster;

import io.mainstay.common.NodeOutage;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalStats;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.PeerCalls;
import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Tracks the [Impairment]s of all nodes by measuring this node and polling the others. An
/// impairment is a reason not to lead raft groups: low disk, low memory, slowness or a missing link.
///
/// It also stretches the raft timeouts while this node is overloaded, see [TimeoutScaler].
///
/// This state is not in any log, because a node with a full disk must be able to report it.
///
/// [#tick] is called by one thread; the other methods are thread-safe.
public final class VitalsMonitor implements LeaderFitness {

    private static final Logger LOG = LoggerFactory.getLogger(VitalsMonitor.class);

    /// The interval of [#tick].
    public static final Duration TICK = Duration.ofMillis(200);

    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(10);

    /// A write waits for more than one fsync of its leader, and an fsync varies less than a timer.
    private static final int FSYNC_WEIGHT = 4;

    private final RaftGroups groups;
    private final OutageDetector outages;
    private final int self;
    private final PeerCalls calls;
    private final Supplier<? extends Collection<Integer>> peerIds;
    private final Resources resources;
    private final Clock clock;
    private final SlowNodeDetector detector = new SlowNodeDetector(SlowNodeDetector.SLOW_MS);
    private final SlowNodeDetector stalls = new SlowNodeDetector(SlowNodeDetector.TOO_SLOW_MS);
    private final TimeoutScaler scaler = new TimeoutScaler();
    private long probedAt;

    /// The time that the last probe waited for the driver; -1 while it is still waiting.
    private volatile long driverDelayNanos;

    private final Map<Integer, Peer> peers = new ConcurrentHashMap<>();
    private final Set<Integer> polling = ConcurrentHashMap.newKeySet();
    private volatile NodeVitals own;
    private JournalStats journalBefore;
    private long tickedAt;
    private long sampledAt;
    private long worstLatenessNanos;

    /// The sources of this node's resource state.
    ///
    /// @param replicaFault whether the journal has failed, or a replica that every node needs is outdated
    public record Resources(
            BooleanSupplier diskLow,
            BooleanSupplier memoryLow,
            BooleanSupplier replicaFault,
            Supplier<JournalStats> journal) {}

    private record Peer(NodeVitals vitals, long roundTripNanos) {}

    /// @param peerIds the other nodes
    public VitalsMonitor(
            RaftGroups groups,
            PeerCalls calls,
            Supplier<? extends Collection<Integer>> peerIds,
            Resources resources,
            OutageDetector outages,
            Clock clock) {
        this.groups = groups;
        this.self = groups.nodeId();
        this.calls = calls;
        this.outages = outages;
        this.peerIds = peerIds;
        this.resources = resources;
        this.clock = clock;
        this.journalBefore = resources.journal().get();
        this.tickedAt = clock.nanoTime();
        this.sampledAt = tickedAt;
        this.own = ownVitals();
    }

    /// Starts responding to polls, which signals to the other nodes that this node serves clients.
    public void onStarted() {
        calls.serve(
                CallKind.VITALS,
                (node, request) -> CompletableFuture.completedFuture(NodeVitals.CODEC.encode(own)));
    }

    /// Measures this node, and polls the others once a second.
    public void tick() {
        long now = clock.nanoTime();
        worstLatenessNanos = Math.max(worstLatenessNanos, now - tickedAt - TICK.toNanos());
        tickedAt = now;
        if (now - sampledAt >= SAMPLE_NANOS - TICK.toNanos() / 2) {
            sample(now - sampledAt);
            sampledAt = now;
            List<Integer> others = List.copyOf(peerIds.get());
            peers.keySet().retainAll(others);
            others.forEach(this::poll);
            if (!others.isEmpty()) {
                probeDriver();
            }
        } else {
            // Clients are sent to a node only once it has responded.
            peerIds.get().stream().filter(node -> !peers.containsKey(node)).forEach(this::poll);
        }
        own = ownVitals();
        outages.tick(localFault());
    }

    private NodeOutage localFault() {
        if (resources.replicaFault().getAsBoolean()) {
            return NodeOutage.REPLICA_FAULT;
        }
        return stalls.isSlow() ? NodeOutage.TOO_SLOW : NodeOutage.NONE;
    }

    private NodeVitals ownVitals() {
        return new NodeVitals(
                resources.diskLow().getAsBoolean(),
                resources.memoryLow().getAsBoolean(),
                detector.isSlow(),
                detector.delayMs());
    }

    private void sample(long elapsedNanos) {
        long roundTrip = peers.values().stream().mapToLong(Peer::roundTripNanos).min().orElse(0);
        long sync = syncNanos(elapsedNanos);
        long delay = Math.max(Math.max(worstLatenessNanos, roundTrip), sync);
        worstLatenessNanos = 0;
        scaleTimeouts(delay);
        boolean wasSlow = detector.isSlow();
        List<Long> peerDelaysMs =
                peers.values().stream().map(peer -> peer.vitals().delayMs()).toList();
        detector.sample(
                TimeUnit.NANOSECONDS.toMillis(Math.max(delay, FSYNC_WEIGHT * sync)), peerDelaysMs);
        stalls.sample(TimeUnit.NANOSECONDS.toMillis(delay), peerDelaysMs);
        if (detector.isSlow() && !wasSlow) {
            LOG.warn(
                    "This node is much slower than the others: its timers, fsyncs or network round trips take {} ms",
                    stalls.delayMs());
        } else if (wasSlow && !detector.isSlow()) {
            LOG.info("This node is no longer slow");
        }
    }

    private void probeDriver() {
        if (driverDelayNanos >= 0) {
            long at = clock.nanoTime();
            probedAt = at;
            driverDelayNanos = -1;
            groups.probeDriver(() -> driverDelayNanos = clock.nanoTime() - at);
        }
    }

    /// The driver's delay grows with the node's load, so it counts here but not for slowness.
    private void scaleTimeouts(long delayNanos) {
        long driver = driverDelayNanos;
        long worst = Math.max(delayNanos, driver < 0 ? clock.nanoTime() - probedAt : driver);
        int factor = scaler.sample(TimeUnit.NANOSECONDS.toMillis(worst));
        if ((factor > 1) != (groups.timeoutFactor() > 1) && !peers.isEmpty()) {
            LOG.info(
                    factor > 1
                            ? "This node is overloaded, and waits longer for heartbeats and votes"
                            : "This node is no longer overloaded, and uses the usual raft timeouts");
        }
        groups.setTimeoutFactor(factor);
    }

    /// The mean fsync time since the last sample, or all of that time if one fsync has hung in it.
    private long syncNanos(long elapsedNanos) {
        JournalStats before = journalBefore;
        JournalStats now = resources.journal().get();
        journalBefore = now;
        long syncs = now.syncs() - before.syncs();
        if (syncs > 0) {
            return (now.syncNanos() - before.syncNanos()) / syncs;
        }
        return before.end() > before.synced() && now.synced() == before.synced() ? elapsedNanos : 0;
    }

    private void poll(int node) {
        if (!polling.add(node)) {
            return;
        }
        long sentAt = clock.nanoTime();
        calls.call(node, CallKind.VITALS, ByteBuffer.allocate(0), POLL_TIMEOUT)
                .thenApply(NodeVitals.CODEC::decode)
                .whenComplete(
                        (vitals, failure) -> {
                            if (failure == null) {
                                peers.put(node, new Peer(vitals, clock.nanoTime() - sentAt));
                            } else {
                                peers.remove(node);
                            }
                            polling.remove(node);
                        });
    }

    @Override
    public boolean hasStarted(ClusterMember member) {
        return member.node() == self || peers.containsKey(member.node());
    }

    @Override
    public Set<Impairment> impairments(int node) {
        Peer peer = peers.get(node);
        NodeVitals vitals = node == self ? own : peer == null ? NodeVitals.HEALTHY : peer.vitals();
        NodeOutage outage = outages.outageOf(node);
        if (outage != NodeOutage.NO_MAJORITY && outage != NodeOutage.MISSING_LINK) {
            return vitals.impairments();
        }
        Set<Impairment> all = EnumSet.of(Impairment.PARTITIONED);
        all.addAll(vitals.impairments());
        return all;
    }

    /// Returns the nodes that have an impairment, this one included, by id.
    public Map<Integer, Set<Impairment>> impairedNodes() {
        Map<Integer, Set<Impairment>> impaired = new TreeMap<>();
        peers.keySet().forEach(node -> impaired.put(node, impairments(node)));
        impaired.put(self, impairments(self));
        impaired.values().removeIf(Set::isEmpty);
        return impaired;
    }
}
