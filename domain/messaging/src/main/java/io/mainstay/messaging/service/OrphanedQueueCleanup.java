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

/// Deletes queues that lay on one node only, and that node was taken out of the cluster. Any node does it: twice is once. One thread.
final class OrphanedQueueCleanup {

    private static final Logger LOG = LoggerFactory.getLogger(OrphanedQueueCleanup.class);

    private final Supplier<Set<Integer>> removedNodes;
    private final Supplier<TopologyView> topology;
    private final BiConsumer<QueueView, Consumer<TopologyOutcome>> delete;

    /// Nodes whose queues are gone.
    private volatile Set<Integer> cleanedNodes = Set.of();

    /// @param removedNodes raft ids of nodes that do not come back
    OrphanedQueueCleanup(
            Supplier<Set<Integer>> removedNodes,
            Supplier<TopologyView> topology,
            BiConsumer<QueueView, Consumer<TopologyOutcome>> delete) {
        this.removedNodes = removedNodes;
        this.topology = topology;
        this.delete = delete;
    }

    /// Now and then.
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
            // Again, at the next look.
            cleanedNodes = Set.of();
        }
    }
}
