package io.mainstay.messaging.service;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.platform.DiscardReason;
import io.mainstay.platform.Discards;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Deletes queues whose replicas were all on nodes that have been removed from the cluster. Every
/// node does this; the deletion is idempotent. Confined to one thread.
final class OrphanedQueueCleanup {

    private static final Logger LOG = LoggerFactory.getLogger(OrphanedQueueCleanup.class);

    private final Supplier<Set<Integer>> lostGroups;
    private final Supplier<TopologyView> topology;
    private final BiConsumer<QueueView, Consumer<Result<TopologyUpdate>>> delete;

    private final Discards discards;

    /// The lost groups whose queues have been deleted.
    private volatile Set<Integer> cleanedGroups = Set.of();

    /// @param lostGroups supplies the ids of the raft groups that will never have a replica again
    OrphanedQueueCleanup(
            Supplier<Set<Integer>> lostGroups,
            Supplier<TopologyView> topology,
            BiConsumer<QueueView, Consumer<Result<TopologyUpdate>>> delete,
            Discards discards) {
        this.discards = discards;
        this.lostGroups = lostGroups;
        this.topology = topology;
        this.delete = delete;
    }

    /// Called periodically.
    void deleteOrphanedQueues() {
        Set<Integer> current = lostGroups.get();
        if (current.equals(cleanedGroups)) {
            return;
        }
        cleanedGroups = current;
        for (VhostView vhost : topology.get().vhosts()) {
            for (QueueView queue : vhost.queues()) {
                if (current.contains(queue.group())) {
                    delete.accept(queue, outcome -> onDeleteOutcome(queue, outcome));
                }
            }
        }
    }

    private void onDeleteOutcome(QueueView queue, Result<TopologyUpdate> outcome) {
        if (outcome.isApplied()) {
            discards.record(
                    DiscardReason.QUEUE_REPLICAS_REMOVED, 1, () -> "vhost '" + queue.vhost() + "'");
            LOG.warn(
                    "Deleted queue '{}' in vhost '{}': all its replicas were on nodes that were removed from the cluster",
                    queue.name(),
                    queue.vhost());
        } else {
            // Retry at the next check.
            cleanedGroups = Set.of();
        }
    }
}
