package io.mainstay.messaging.service;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.GroupState;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.queue.leader.QueueDispatcher;
import io.mainstay.messaging.queue.remote.QueueClusterView;
import io.mainstay.messaging.service.HostedQueueGroups.HostedQueueGroup;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Locates the leaders of raft groups with queues, including groups that have no replica on this
/// node.
final class QueueLeaderLocator implements QueueClusterView {

    private final HostedQueueGroups hosted;
    private final MessagingClusterView nodes;
    private final Supplier<TopologyView> topology;
    private final BooleanSupplier hasDeliveryLimits;
    private final AtomicInteger roundRobin = new AtomicInteger();

    QueueLeaderLocator(
            HostedQueueGroups hosted,
            MessagingClusterView nodes,
            Supplier<TopologyView> topology,
            BooleanSupplier hasDeliveryLimits) {
        this.hasDeliveryLimits = hasDeliveryLimits;
        this.hosted = hosted;
        this.nodes = nodes;
        this.topology = topology;
    }

    @Override
    public @Nullable Leader leader(int group) {
        GroupDirectory directory = nodes.sharedDirectory();
        if (directory == null || GroupKind.ownerNode(group) > 0) {
            return leaderWithoutDirectory(group);
        }
        GroupState state = directory.group(group);
        return state == null || state.leader() < 0
                ? null
                : new Leader(state.leader(), state.term());
    }

    /// For a replicated group without a local replica, tries the nodes round-robin.
    private @Nullable Leader leaderWithoutDirectory(int group) {
        HostedQueueGroup hostedGroup = hosted.find(group);
        if (hostedGroup != null) {
            GroupStatus status = hostedGroup.group().status();
            return status.leader() < 0 ? null : new Leader(status.leader(), status.term());
        }
        int hostNode = GroupKind.ownerNode(group);
        if (hostNode > 0) {
            return new Leader(hostNode, 0);
        }
        List<Integer> all = List.copyOf(nodes.all().get());
        return all.isEmpty()
                ? null
                : new Leader(all.get(Math.floorMod(roundRobin.getAndIncrement(), all.size())), 0);
    }

    @Override
    public boolean isReachable(int node) {
        return nodes.reachable().test(node);
    }

    @Override
    public long revision() {
        return topology.get().revision();
    }

    @Override
    public boolean hasQueue(long id) {
        return topology.get().queue(id) != null;
    }

    @Override
    public @Nullable QueueDispatcher localReplica(int group) {
        HostedQueueGroup hostedGroup = hosted.find(group);
        return hostedGroup == null || !hostedGroup.group().status().voters().contains(nodes.self())
                ? null
                : hostedGroup.dispatcher();
    }

    @Override
    public boolean supportsGetUpTo() {
        return hasDeliveryLimits.getAsBoolean();
    }
}
