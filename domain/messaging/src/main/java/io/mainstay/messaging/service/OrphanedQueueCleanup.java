package io.mainstay.messaging.service;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Deletes queues whose only replica was on a node that has been removed from the cluster. Every
/// node does this; the deletion is idempotent. Confined to one thread.
final class OrphanedQueueCleanup {

    private static final Logger LOG = LoggerFactory.getLogger(OrphanedQueueCleanup.class);

    private final Supplier<Set<Integer>> removedNodes;
    private final Supplier<TopologyView> topology;
    private final BiConsumer<QueueView, Consumer<TopologyOutcome>> delete;

    /// The removed nodes whose queues have been deleted.
    private volatile Set<Integer> cleanedNodes = Set.of();

    /// @param removedNodes supplies the raft ids of permanently removed nodes
    OrphanedQueueCleanup(
            Supplier<Set<Integer>> removedNodes,
            Supplier<TopologyView> topology,
            BiConsumer<QueueView, Consumer<TopologyOutcome>> delete) {
        this.removedNodes = removedNodes;
        this.topology = topology;
        this.delete = delete;
    }

    /// Called periodically.
    void deleteOrphanedQueues() {
        Set<Integer> current = removedNodes.get();
        if (current.equals(cleanedNodes)) {
            return;
        }
        cleanedNodes = current;
        for (VhostView vhost : topology.get().vhosts()) {
            for (QueueView queue : vhost.queues()) {
                if (current.contains(GroupKind.ownerNode(queue.group()))) {
                    delete.accept(queue, outcome -> onDeleteOutcome(queue, outcome));
                }
            }
        }
    }

    private void onDeleteOutcome(QueueView queue, TopologyOutcome outcome) {
        if (outcome instanceof TopologyOutcome.Done) {
            LOG.warn(
                    "Deleted queue '{}' in vhost '{}': its only replica was on a node that was removed from the cluster",
                    queue.name(),
                    queue.vhost());
        } else {
            // Retry at the next check.
            cleanedNodes = Set.of();
        }
    }
}
