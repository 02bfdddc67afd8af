package io.mainstay.topics.service;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.ReplicaProgress;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.GroupState;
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
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Tracks the leaders, replicas and in-sync replicas of the raft groups that host partitions, and
/// of `meta`, as the [GroupDirectory] reports them. Thread-safe.
final class ReplicaTracker implements ReplicationStatus {

    private final int self;
    private final RaftGroup meta;
    private final RaftGroups hosted;
    private final BrokerDirectory brokers;
    private final GroupDirectory directory;
    private final Supplier<DataGroups> placement;

    ReplicaTracker(
            RaftGroups hosted,
            BrokerDirectory brokers,
            GroupDirectory directory,
            Supplier<DataGroups> placement) {
        this.directory = directory;
        this.placement = placement;
        this.self = hosted.nodeId();
        this.meta = hosted.meta();
        this.brokers = brokers;
        this.hosted = hosted;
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

    @Override
    public SortedSet<Integer> nodes() {
        return brokers.nodeIds();
    }

    @Override
    public SortedSet<Integer> dataNodes() {
        SortedSet<Integer> nodes = new TreeSet<>();
        Map<Integer, Boolean> accepts = placement.get().acceptsReplicas();
        nodes().stream()
                .filter(node -> accepts.getOrDefault(node, true) && !brokers.isEvacuated(node))
                .forEach(nodes::add);
        return nodes;
    }

    @Override
    public boolean isReachable(int node) {
        return brokers.isReachable(node);
    }

    @Override
    public boolean isServing(int node) {
        return brokers.isServing(node);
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
        return intent == null ? DataGroups.DEFAULT_FACTOR : intent.currentFactor();
    }

    @Override
    public int effectiveFactor(int requested) {
        return placement.get().effectiveFactor(requested);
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
        GroupState state = stateOf(topic, partition);
        return state == null ? List.of() : state.inSync();
    }

    @Override
    public @Nullable Quorum metadataQuorum() {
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
