package io.mainstay.kernel.placement;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.ReplicaListener;
import io.mainstay.kernel.group.ReplicaProgress;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;

/// Tracks the leader, replicas, size and load of every raft group, whether or not this node hosts
/// it.
///
/// This is soft state. Each node sends a [HostReport] to all others once a second, immediately when
/// it becomes a leader, and with the next tick when its replicas or their voters change. Local
/// replicas are read directly. Use the result to route, plan and display; it proves nothing.
///
/// Thread-safe. Reads take no lock and do no I/O.
public final class GroupDirectory implements ReplicaListener {

    static final RpcMethod<HostReport, Boolean> REPORT =
            new RpcMethod<>(
                    RpcMethod.Numbers.DIRECTORY_REPORT,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(HostReport.class),
                    RpcMethod.ACK);

    private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// Orders the replicas of a group by how current their knowledge is.
    private static final Comparator<Source> BY_FRESHNESS =
            Comparator.comparing(Source::hasLeader)
                    .thenComparing(source -> source.hasLeader || !source.replica.voters().isEmpty())
                    .thenComparingInt(source -> source.hasLeader ? source.replica.term() : 0)
                    .thenComparing(
                            source -> source.hasLeader && source.replica.leader() == source.node)
                    .thenComparingLong(source -> source.replica.endOffset());

    private record Received(HostReport report, long atNanos) {}

    /// @param hasLeader whether the report is recent and names a leader that is reachable
    private record Source(int node, ReplicaReport replica, boolean hasLeader) {}

    /// The part of a replica's state whose changes are reported without delay.
    private record Membership(int group, int leader, List<Integer> voters) {}

    private final PeerRpc rpc;
    private final Clock clock;
    private final Disk disk;
    private final IntPredicate isConnected;
    private final int self;
    private final Map<Integer, ReplicaMeter> hosted = new ConcurrentSkipListMap<>();

    /// The latest report of each other node. That of a node that is down still names the voters.
    private final Map<Integer, Received> received = new ConcurrentHashMap<>();

    private volatile long freeBytes = -1;
    private volatile long copiedBytes;
    private final AtomicBoolean hasOtherReplicas = new AtomicBoolean();

    /// Confined to the thread that ticks.
    private long nextReportAt;

    /// Guarded by this object, which also keeps the reports in order.
    private List<Membership> reported = List.of();

    /// Serves the reports of other nodes. The caller registers the directory as a replica listener,
    /// and calls [#tick].
    ///
    /// @param isConnected whether the link to another node is up
    public GroupDirectory(PeerRpc rpc, Clock clock, Disk disk, IntPredicate isConnected) {
        this.rpc = rpc;
        this.clock = clock;
        this.disk = disk;
        this.isConnected = isConnected;
        this.self = rpc.transport().self();
        this.nextReportAt = clock.nanoTime();
        rpc.serve(
                REPORT,
                (node, report, done) -> {
                    received.put(node, new Received(report, clock.nanoTime()));
                    done.accept(true);
                });
    }

    /// Returns the group's leader, or -1 if none is known and reachable.
    public int leader(int group) {
        Source source = freshest(group);
        return source != null && source.hasLeader ? source.replica.leader() : -1;
    }

    /// Returns null if no node has reported a replica. The group may exist nevertheless.
    public @Nullable GroupState group(int group) {
        Source source = freshest(group);
        if (source == null) {
            return null;
        }
        ReplicaReport replica = source.replica;
        List<ReplicaProgress> followers = source.hasLeader ? replica.followers() : List.of();
        List<Integer> inSync = new ArrayList<>(replica.voters());
        inSync.removeIf(node -> !isLive(node));
        for (ReplicaProgress follower : followers) {
            if (follower.voter() && follower.lagMs() > GroupState.MAX_LAG_MS) {
                inSync.remove(Integer.valueOf(follower.node()));
            }
        }
        return new GroupState(
                group,
                source.hasLeader ? replica.leader() : -1,
                replica.term(),
                replica.voters(),
                List.copyOf(inSync),
                replica.highWatermark(),
                replica.endOffset(),
                replica.bytes(),
                replica.writeBytesPerSecond(),
                followers);
    }

    /// Returns a node's report; null if the node is unreachable or has not reported recently.
    public @Nullable HostReport node(int node) {
        if (node == self) {
            return localReport();
        }
        Received last = received.get(node);
        return last != null && isLive(node) ? last.report : null;
    }

    /// Returns the reports of this node and all others that have [one][#node], by node id.
    public SortedMap<Integer, HostReport> nodes() {
        SortedMap<Integer, HostReport> all = new TreeMap<>();
        received.forEach(
                (node, last) -> {
                    if (isLive(node)) {
                        all.put(node, last.report);
                    }
                });
        all.put(self, localReport());
        return all;
    }

    /// Returns the report of this node.
    public HostReport localReport() {
        Map<Integer, Integer> lastTerms = new TreeMap<>();
        hosted.forEach((group, meter) -> lastTerms.put(group, meter.lastTermWithoutLeader()));
        lastTerms.values().removeIf(term -> term < 0);
        return new HostReport(
                freeBytes,
                copiedBytes,
                hosted.values().stream().map(ReplicaMeter::report).toList(),
                hosted.entrySet().stream()
                        .filter(each -> each.getValue().isFenced())
                        .map(Map.Entry::getKey)
                        .toList(),
                lastTerms);
    }

    private boolean isLive(int node) {
        if (node == self) {
            return true;
        }
        Received last = received.get(node);
        return isConnected.test(node)
                && (last == null || clock.nanoTime() - last.atNanos < MAX_AGE_NANOS);
    }

    private @Nullable Source freshest(int group) {
        ReplicaMeter local = hosted.get(group);
        ReplicaReport own = local == null ? null : local.report();
        boolean leadsHere = own != null && own.leader() == self;
        Source best = own == null ? null : source(self, own, leadsHere);
        for (Map.Entry<Integer, Received> each : received.entrySet()) {
            ReplicaReport replica = each.getValue().report.replica(group);
            if (replica != null) {
                Source source = source(each.getKey(), replica, leadsHere);
                if (best == null || BY_FRESHNESS.compare(source, best) > 0) {
                    best = source;
                }
            }
        }
        return best;
    }

    private Source source(int node, ReplicaReport replica, boolean leadsHere) {
        int leader = replica.leader();
        boolean isLeaderLive = leader == self ? leadsHere : leader >= 0 && isLive(leader);
        return new Source(node, replica, isLeaderLive && isLive(node));
    }

    @Override
    public void onAdded(RaftGroup replica) {
        hosted.put(replica.id(), new ReplicaMeter(replica, clock.nanoTime()));
        hasOtherReplicas.set(true);
        replica.addListener(
                new RaftGroup.LeadershipListener() {
                    @Override
                    public void onLeadershipGained(int term) {
                        report(false);
                    }

                    @Override
                    public void onLeadershipLost(int term) {}
                });
    }

    @Override
    public void onRemoved(RaftGroup replica) {
        hosted.remove(replica.id());
        hasOtherReplicas.set(true);
    }

    /// Samples the local replicas, and sends a report if one is due. Call it about ten times a
    /// second, from one thread at a time.
    public void tick() {
        long now = clock.nanoTime();
        boolean isDue = now - nextReportAt >= 0;
        boolean hasChanged = hasOtherReplicas.getAndSet(false);
        long copied = copiedBytes;
        for (ReplicaMeter meter : hosted.values()) {
            boolean isActive = meter.pollActivity();
            if (isActive || isDue) {
                copied += meter.sample(now);
            }
            hasChanged |= isActive && meter.pollMembershipChange();
        }
        copiedBytes = copied;

        if (isDue) {
            nextReportAt = now + REPORT_INTERVAL_NANOS - Math.floorMod(now, REPORT_INTERVAL_NANOS);
            freeBytes = usableBytes();
            received.keySet().retainAll(rpc.transport().others());
        }
        if (isDue || hasChanged) {
            report(isDue);
        }
    }

    private long usableBytes() {
        try {
            return disk.usableBytes();
        } catch (IOException e) {
            return -1;
        }
    }

    private synchronized void report(boolean evenIfUnchanged) {
        Set<Integer> others = rpc.transport().others();
        if (others.isEmpty()) {
            return;
        }
        HostReport report = localReport();
        List<Membership> memberships =
                report.replicas().stream()
                        .map(each -> new Membership(each.group(), each.leader(), each.voters()))
                        .toList();
        if (evenIfUnchanged || !memberships.equals(reported)) {
            reported = memberships;
            others.stream()
                    .filter(isConnected::test)
                    .forEach(node -> rpc.call(node, REPORT, report, _ -> {}));
        }
    }
}
