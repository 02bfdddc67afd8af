package io.mainstay.topics.service;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.kernel.group.ReplicaProgress;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.GroupState;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Tracks the leaders, replicas and in-sync replicas of the raft groups that host partitions, and
/// of `meta`.
///
/// From format level 5 on, the [GroupDirectory] knows them for all groups. Below it, [#poll]
/// requests a report from the leaders. Without a report (a new leader, or one of release 0.2.0)
/// every reachable local voter counts as in sync. Thread-safe.
final class ReplicaTracker implements ReplicationStatus {

    /// Returns the groups that the node leads, by group id.
    static final RpcMethod<Boolean, Map<Integer, Quorum>> REPORT =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_REPLICAS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    RpcMethod.ACK,
                    FieldCodec.of(Quorum.class).by(FieldCodec.INT));

    private final int self;
    private final RaftGroup meta;
    private final RaftGroups hosted;
    private final BrokerDirectory brokers;
    private final GroupDirectory directory;
    private final Supplier<DataGroups> placement;
    private final @Nullable PeerRpc rpc;

    /// The latest report of each node.
    private final Map<Integer, Map<Integer, Quorum>> reports = new ConcurrentHashMap<>();

    ReplicaTracker(
            RaftGroups hosted,
            BrokerDirectory brokers,
            GroupDirectory directory,
            Supplier<DataGroups> placement,
            @Nullable PeerRpc rpc) {
        this.directory = directory;
        this.placement = placement;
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
        if (rpc == null || directory.isShared()) {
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
        return new Quorum(
                self,
                status.term(),
                status.highWatermark(),
                replicasOf(self, status.endOffset(), group.followers()));
    }

    private static List<Replica> replicasOf(
            int leader, long endOffset, List<ReplicaProgress> followers) {
        List<Replica> replicas = new ArrayList<>();
        replicas.add(new Replica(leader, true, endOffset, 0, 0));
        for (ReplicaProgress follower : followers) {
            replicas.add(
                    new Replica(
                            follower.node(),
                            follower.voter(),
                            follower.endOffset(),
                            follower.sinceFetchMs(),
                            follower.lagMs()));
        }
        return replicas;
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
    public SortedSet<Integer> dataNodes() {
        SortedSet<Integer> nodes = new TreeSet<>();
        if (directory.isShared()) {
            Map<Integer, Boolean> accepts = placement.get().acceptsReplicas();
            nodes().stream()
                    .filter(node -> accepts.getOrDefault(node, true) && !brokers.isEvacuated(node))
                    .forEach(nodes::add);
        } else if (nodes().size() <= DataGroups.DEFAULT_FACTOR) {
            nodes.addAll(nodes());
        } else {
            hosted.hosted(GroupKind.DATA).forEach(group -> nodes.addAll(group.status().voters()));
        }
        return nodes;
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

    @Nullable GroupState stateOf(TopicView topic, int partition) {
        return topic.hasPartition(partition)
                ? directory.group(topic.raftGroups().get(partition))
                : null;
    }

    private @Nullable DataGroup intentOf(TopicView topic, int partition) {
        return topic.hasPartition(partition)
                ? placement.get().find(topic.raftGroups().get(partition))
                : null;
    }

    /// Returns the leader if it is another node, and reachable.
    TopicStore.@Nullable Leadership remoteLeader(TopicView topic, int partition) {
        GroupState state = stateOf(topic, partition);
        return state == null || state.leader() < 0 || state.leader() == self
                ? null
                : new TopicStore.Leadership(state.leader(), state.term());
    }

    @Override
    public List<Integer> replicas(TopicView topic, int partition) {
        GroupState state = stateOf(topic, partition);
        DataGroup intent = intentOf(topic, partition);
        Set<Integer> nodes = new TreeSet<>(state == null ? List.of() : state.voters());
        if (intent == null) {
            return List.copyOf(nodes);
        }
        nodes.addAll(intent.replicas());
        nodes.addAll(intent.outgoing());
        nodes.addAll(pendingNodes(intent));
        Set<Integer> ordered =
                new LinkedHashSet<>(List.of(placement.get().preferredLeader(intent.id())));
        ordered.addAll(placement.get().constraints().pinOf(intent.id()));
        ordered.addAll(nodes);
        ordered.retainAll(nodes);
        return List.copyOf(ordered);
    }

    /// Returns the assigned nodes to which the controller has not begun to move the group.
    private List<Integer> pendingNodes(DataGroup intent) {
        List<Integer> pin = placement.get().constraints().pinOf(intent.id());
        return intent.replicas().containsAll(pin)
                ? List.of()
                : pin.stream()
                        .filter(dataNodes()::contains)
                        .limit(intent.replicas().size())
                        .filter(node -> !intent.replicas().contains(node))
                        .toList();
    }

    @Override
    public int preferredLeader(TopicView topic, int partition) {
        DataGroup intent = intentOf(topic, partition);
        return intent == null ? -1 : placement.get().preferredLeader(intent.id());
    }

    @Override
    public @Nullable Reassignment reassignment(TopicView topic, int partition) {
        DataGroup intent = intentOf(topic, partition);
        if (intent == null) {
            return null;
        }
        GroupState state = stateOf(topic, partition);
        return reassignment(
                intent,
                state == null ? intent.hosts() : state.voters(),
                placement.get().constraints().pinOf(intent.id()),
                pendingNodes(intent));
    }

    /// Combines the current move with the part of an assignment that has not begun, because one of
    /// its nodes is down or busy.
    static @Nullable Reassignment reassignment(
            DataGroup intent, List<Integer> voters, List<Integer> pin, List<Integer> pending) {
        if (!intent.moving() && pending.isEmpty()) {
            return null;
        }
        Set<Integer> adding = new LinkedHashSet<>();
        if (intent.moving()) {
            intent.replicas().stream().filter(node -> !voters.contains(node)).forEach(adding::add);
        }
        List<Integer> waiting =
                pending.stream().filter(node -> !intent.outgoing().contains(node)).toList();
        List<Integer> removing = new ArrayList<>(intent.outgoing());
        intent.replicas().stream()
                .filter(node -> !pin.contains(node))
                .limit(waiting.size())
                .forEach(removing::add);
        adding.addAll(waiting);
        return new Reassignment(List.copyOf(adding), removing);
    }

    @Override
    public int replicaCount(TopicView topic, int partition) {
        DataGroup intent = intentOf(topic, partition);
        return (intent != null && intent.isAdopted()
                        ? intent.replicas()
                        : replicas(topic, partition))
                .size();
    }

    @Override
    public int factor(TopicView topic) {
        DataGroup intent = intentOf(topic, 0);
        return intent == null ? DataGroups.DEFAULT_FACTOR : intent.factor();
    }

    @Override
    public int effectiveFactor(int requested) {
        return directory.isShared()
                ? placement.get().effectiveFactor(requested)
                : DataGroups.DEFAULT_FACTOR;
    }

    /// Names the topics with a partition that this node leads although it has no Kafka listener.
    List<String> unreachableTopics(TopicsView topics) {
        Set<Integer> unreachable =
                hosted.hosted(GroupKind.DATA).stream()
                        .filter(group -> group.status().role() == RaftGroup.Role.LEADER)
                        .map(RaftGroup::id)
                        .filter(id -> brokers.lacksListener(placement.get().constraints(), id))
                        .collect(Collectors.toSet());
        return unreachable.isEmpty()
                ? List.of()
                : topics.all().stream()
                        .filter(topic -> !Collections.disjoint(unreachable, topic.raftGroups()))
                        .map(topic -> "topic " + topic.name())
                        .toList();
    }

    /// Whether every replica of the partition was removed from the cluster, with its records.
    boolean isLost(TopicView topic, int partition) {
        DataGroup intent = intentOf(topic, partition);
        return intent != null && intent.state() == DataGroup.State.LOST;
    }

    @Override
    public List<Integer> inSyncReplicas(TopicView topic, int partition) {
        if (directory.isShared()) {
            GroupState state = stateOf(topic, partition);
            return state == null ? List.of() : state.inSync();
        }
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
        if (!directory.isShared()) {
            return quorum(meta, meta.status());
        }
        GroupState state = directory.group(meta.id());
        if (state == null
                || state.leader() < 0
                || state.followers().size() < state.voters().size() - 1) {
            return null;
        }
        return new Quorum(
                state.leader(),
                state.term(),
                state.highWatermark(),
                replicasOf(state.leader(), state.endOffset(), state.followers()));
    }
}
