package io.mainstay.messaging.service;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.queue.leader.QueueDispatcher;

import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

import java.util.Collection;

/// The raft groups with queues that have a member on this node. Any thread.
final class HostedQueueGroups {

    /// By id. Replaced as a whole; its iterators are not shared.
    private volatile Int2ObjectHashMap<HostedQueueGroup> groups = new Int2ObjectHashMap<>();

    /// The ways into a raft group.
    ///
    /// @param leaderIngress what this node writes because it leads the group
    /// @param clientIngress what those write who use it directly
    record HostedQueueGroup(
            RaftGroup group,
            QueueIngress leaderIngress,
            QueueIngress clientIngress,
            QueueDispatcher dispatcher,
            TopologyReadBarrier readBarrier) {

        int id() {
            return group.id();
        }
    }

    void register(Collection<HostedQueueGroup> all) {
        Int2ObjectHashMap<HostedQueueGroup> byId = new Int2ObjectHashMap<>(32, 0.6f, false);
        all.forEach(hostedGroup -> byId.put(hostedGroup.id(), hostedGroup));
        groups = byId;
    }

    /// `null`: it has no member here.
    @Nullable HostedQueueGroup find(int group) {
        return groups.get(group);
    }

    HostedQueueGroup get(int group) {
        return Check.present(find(group), "Raft group %d has no replica on this node", group);
    }

    Collection<HostedQueueGroup> all() {
        return groups.values();
    }

    /// Whether this node leads it and serves its queues.
    boolean isLeaderOf(int group) {
        HostedQueueGroup hostedGroup = find(group);
        return hostedGroup != null && hostedGroup.dispatcher().isLeader();
    }
}
