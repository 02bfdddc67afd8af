package io.mainstay.messaging.service;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.GroupState;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.queue.leader.QueueDispatcher;
import io.mainstay.messaging.queue.remote.QueueClusterView;
import io.mainstay.messaging.service.HostedQueueGroups.HostedQueueGroup;
import io.mainstay.platform.DiscardReason;
import io.mainstay.platform.Discards;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Locates the leaders of raft groups with queues, including groups that have no replica on this
/// node.
final class QueueLeaderLocator implements QueueClusterView {

    private static final Logger LOG = LoggerFactory.getLogger(QueueLeaderLocator.class);

    /// An isolated node disconnects its clients after half of this time.
    private static final long CLIENTS_LOST_MS = 10_000;

    private final HostedQueueGroups hosted;
    private final MessagingClusterView nodes;
    private final Supplier<Topology> topology;
    private final long nodeTimeoutMs;
    private final Discards discards;

    QueueLeaderLocator(
            HostedQueueGroups hosted,
            MessagingClusterView nodes,
            Supplier<Topology> topology,
            long nodeTimeoutMs,
            Discards discards) {
        this.nodeTimeoutMs = nodeTimeoutMs;
        this.discards = discards;
        this.hosted = hosted;
        this.nodes = nodes;
        this.topology = topology;
    }

    @Override
    public @Nullable Leader leader(int group) {
        GroupDirectory directory = nodes.directory();
        if (directory == null || GroupKind.ownerNode(group) > 0) {
            return leaderWithoutDirectory(group);
        }
        GroupState state = directory.group(group);
        return state == null || state.leader() < 0
                ? null
                : new Leader(state.leader(), state.term());
    }

    private @Nullable Leader leaderWithoutDirectory(int group) {
        HostedQueueGroup hostedGroup = hosted.find(group);
        if (hostedGroup != null) {
            GroupStatus status = hostedGroup.group().status();
            return status.leader() < 0 ? null : new Leader(status.leader(), status.term());
        }
        int hostNode = GroupKind.ownerNode(group);
        return hostNode > 0 ? new Leader(hostNode, 0) : null;
    }

    @Override
    public boolean isReachable(int node) {
        return nodes.reachable().test(node);
    }

    @Override
    public long revision() {
        return topology.get().view().revision();
    }

    @Override
    public boolean hasQueue(long id) {
        return topology.get().view().queue(id) != null;
    }

    @Override
    public @Nullable QueueDispatcher localReplica(int group) {
        HostedQueueGroup hostedGroup = hosted.find(group);
        return hostedGroup == null || !hostedGroup.group().status().voters().contains(nodes.self())
                ? null
                : hostedGroup.dispatcher();
    }

    @Override
    public boolean canChangeTopology() {
        GroupDirectory directory = nodes.directory();
        return directory == null || directory.leader(GroupKind.META.id(1)) >= 0;
    }

    @Override
    public List<Long> queuesOf(int group) {
        return topology.get().view().vhosts().stream()
                .flatMap(vhost -> vhost.queues().stream())
                .filter(queue -> queue.group() == group)
                .map(QueueView::id)
                .toList();
    }

    /// The queue of at-most-once subscribers must not delay the publishers of all others.
    @Override
    public boolean mayDeleteLostQueue(long id) {
        QueueView queue = topology.get().view().queue(id);
        return queue == null
                || queue.name().startsWith(QueueView.FANOUT_PREFIX)
                || nodes.silentMs().applyAsLong(GroupKind.ownerNode(queue.group()))
                        >= nodeTimeoutMs;
    }

    @Override
    public boolean hasLostClients(int node) {
        return nodes.silentMs().applyAsLong(node) >= Math.min(nodeTimeoutMs, CLIENTS_LOST_MS);
    }

    @Override
    public void deleteLostQueue(long id, Consumer<Boolean> done) {
        QueueView queue = topology.get().view().queue(id);
        if (queue == null) {
            done.accept(true);
            return;
        }
        LOG.warn(
                "Deleting non-durable queue '{}' in vhost '{}': its node is unreachable",
                queue.name(),
                queue.vhost());
        var _ =
                topology.get()
                        .change(new TopologyChange.DeleteQueue(queue.vhost(), queue.name(), id))
                        .thenAccept(
                                outcome -> {
                                    if (outcome.isApplied()) {
                                        discards.record(
                                                DiscardReason.QUEUE_NODE_LOST,
                                                1,
                                                () -> "vhost '" + queue.vhost() + "'");
                                    }
                                    done.accept(outcome.isApplied());
                                });
    }
}
