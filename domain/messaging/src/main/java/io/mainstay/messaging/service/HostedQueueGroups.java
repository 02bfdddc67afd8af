package io.mainstay.messaging.service;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.queue.leader.QueueDispatcher;

import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

import java.util.Collection;

/// The raft groups with queues that have a replica on this node. Thread-safe.
final class HostedQueueGroups {

    /// By group id. The map is replaced as a whole, and does not cache its iterators.
    private volatile Int2ObjectHashMap<HostedQueueGroup> groups = new Int2ObjectHashMap<>();

    /// The entry points of one raft group.
    ///
    /// @param leaderIngress carries the writes that this node makes as the group's leader
    /// @param clientIngress carries the writes of clients that use the group directly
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

    synchronized void add(HostedQueueGroup added) {
        Int2ObjectHashMap<HostedQueueGroup> byId = copyWithout(added.id());
        byId.put(added.id(), added);
        groups = byId;
    }

    synchronized void remove(int group) {
        groups = copyWithout(group);
    }

    private Int2ObjectHashMap<HostedQueueGroup> copyWithout(int group) {
        Int2ObjectHashMap<HostedQueueGroup> byId = new Int2ObjectHashMap<>(32, 0.6f, false);
        all().stream()
                .filter(each -> each.id() != group)
                .forEach(each -> byId.put(each.id(), each));
        return byId;
    }

    /// Returns the group, or `null` if it has no replica on this node.
    @Nullable HostedQueueGroup find(int group) {
        return groups.get(group);
    }

    HostedQueueGroup get(int group) {
        return Check.present(find(group), "Raft group %d has no replica on this node", group);
    }

    Collection<HostedQueueGroup> all() {
        return groups.values();
    }

    /// Whether this node leads the group and serves its queues.
    boolean isLeaderOf(int group) {
        HostedQueueGroup hostedGroup = find(group);
        return hostedGroup != null && hostedGroup.dispatcher().isLeader();
    }
}
