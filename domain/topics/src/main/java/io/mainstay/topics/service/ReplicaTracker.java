package io.mainstay.topics.service;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.ReplicaProgress;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;

/// Tracks the in-sync replicas of the raft groups that host partitions, and of `meta`.
///
/// Only a leader knows its followers' progress, so [#poll] requests a report from the leaders of
/// the other groups. Without a report (a new leader, or one of release 0.2.0) every reachable
/// replica counts as in sync. Thread-safe.
final class ReplicaTracker implements ReplicationStatus {

    /// Returns the groups that the node leads, by group id.
    static final RpcMethod<Boolean, Map<Integer, Quorum>> REPORT =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_REPLICAS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    RpcMethod.ACK,
                    new QuorumCodec());

    private final int self;
    private final RaftGroup meta;
    private final RaftGroups hosted;
    private final BrokerDirectory brokers;
    private final @Nullable PeerRpc rpc;

    /// The latest report of each node.
    private final Map<Integer, Map<Integer, Quorum>> reports = new ConcurrentHashMap<>();

    ReplicaTracker(RaftGroups hosted, BrokerDirectory brokers, @Nullable PeerRpc rpc) {
        this.self = hosted.nodeId();
        this.meta = hosted.meta();
        this.brokers = brokers;
        this.rpc = rpc;
        this.hosted = hosted;
    }

    private List<RaftGroup> groups() {
        return hosted.hosted().stream()
                .filter(group -> group.info().isMeta() || group.info().isData())
                .toList();
    }

    /// Registers the handler for report requests from other nodes.
    void serve() {
        if (rpc != null) {
            rpc.serve(REPORT, (_, _, done) -> done.accept(report()));
        }
    }

    /// Requests a report from each other node that leads one of the groups.
    void poll() {
        if (rpc == null) {
            return;
        }
        Set<Integer> leaders = new TreeSet<>();
        groups().forEach(group -> leaders.add(group.status().leader()));
        leaders.removeIf(node -> node < 0 || node == self || !isReachable(node));
        reports.keySet().retainAll(leaders);
        for (int node : leaders) {
            rpc.call(node, REPORT, true, report -> report.ifPresent(r -> reports.put(node, r)));
        }
    }

    private Map<Integer, Quorum> report() {
        Map<Integer, Quorum> led = new TreeMap<>();
        for (RaftGroup group : groups()) {
            GroupStatus status = group.status();
            if (status.role() == RaftGroup.Role.LEADER) {
                led.put(group.id(), ledQuorum(group, status));
            }
        }
        return led;
    }

    private Quorum ledQuorum(RaftGroup group, GroupStatus status) {
        List<Replica> replicas = new ArrayList<>();
        replicas.add(new Replica(self, true, status.endOffset(), 0, 0));
        for (ReplicaProgress follower : group.followers()) {
            replicas.add(
                    new Replica(
                            follower.node(),
                            follower.voter(),
                            follower.endOffset(),
                            follower.sinceFetchMs(),
                            follower.lagMs()));
        }
        return new Quorum(self, status.term(), status.highWatermark(), replicas);
    }

    private @Nullable Quorum quorum(RaftGroup group, GroupStatus status) {
        if (status.role() == RaftGroup.Role.LEADER) {
            return ledQuorum(group, status);
        }
        Quorum reported = reports.getOrDefault(status.leader(), Map.of()).get(group.id());
        return reported != null && reported.epoch() == status.term() ? reported : null;
    }

    @Override
    public SortedSet<Integer> nodes() {
        return brokers.nodeIds();
    }

    @Override
    public boolean isReachable(int node) {
        return brokers.isReachable(node);
    }

    private @Nullable RaftGroup groupOf(TopicView topic, int partition) {
        return topic.hasPartition(partition)
                ? hosted.find(topic.raftGroups().get(partition))
                : null;
    }

    @Override
    public List<Integer> replicas(TopicView topic, int partition) {
        RaftGroup group = groupOf(topic, partition);
        return group == null ? List.of() : group.status().voters();
    }

    @Override
    public List<Integer> inSyncReplicas(TopicView topic, int partition) {
        RaftGroup group = groupOf(topic, partition);
        if (group == null) {
            return List.of();
        }
        GroupStatus status = group.status();
        return inSync(status.voters(), quorum(group, status), this::isReachable);
    }

    /// Selects the voters that are reachable and that the leader does not report as lagging.
    static List<Integer> inSync(
            List<Integer> voters, @Nullable Quorum quorum, IntPredicate reachable) {
        List<Integer> inSync = new ArrayList<>(voters);
        inSync.removeIf(node -> !reachable.test(node));
        if (quorum != null) {
            for (Replica replica : quorum.replicas()) {
                if (replica.voter() && replica.lagMs() > MAX_LAG_MS) {
                    inSync.remove(Integer.valueOf(replica.node()));
                }
            }
        }
        return inSync;
    }

    @Override
    public @Nullable Quorum metadataQuorum() {
        return quorum(meta, meta.status());
    }
}
