package io.mainstay.messaging.service;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Computes which queues each new topology view adds, changes or deletes, for the dispatchers that
/// deliver their messages. Includes delay queues, which hold the messages of delayed exchanges.
/// Not thread-safe.
public final class QueueDiffTracker {

    private final Map<String, VhostView> vhosts = new HashMap<>();
    private long created;
    private long deleted;

    /// The differences for one raft group.
    ///
    /// @param changed queues that are new or have different properties
    /// @param deletedIds the ids of deleted queues
    public record QueueDiff(List<QueueView> changed, List<Long> deletedIds) {}

    /// Adopts the view and returns its differences from the previous one, by raft group. Unchanged
    /// queues cost nothing, however many there are.
    public Map<Integer, QueueDiff> update(TopologyView view) {
        Map<Integer, QueueDiff> diffs = new TreeMap<>();
        for (VhostView vhost : view.vhosts()) {
            VhostView before = vhosts.put(vhost.name(), vhost);
            if (before == null) {
                for (QueueView queue : queuesOf(vhost)) {
                    created += isClientQueue(queue) ? 1 : 0;
                    recordChanged(queue, diffs);
                }
            } else if (before != vhost) {
                update(before, vhost, diffs);
            }
        }
        for (VhostView vhost : List.copyOf(vhosts.values())) {
            if (view.vhost(vhost.name()) == null) {
                vhosts.remove(vhost.name());
                queuesOf(vhost).forEach(queue -> recordDeleted(queue, diffs));
            }
        }
        return diffs;
    }

    private void update(VhostView before, VhostView after, Map<Integer, QueueDiff> diffs) {
        Map<Long, QueueView> removed = new HashMap<>();
        List<QueueView> added = new ArrayList<>();
        after.diffQueues(before, queue -> removed.put(queue.id(), queue), added::add);
        for (QueueView queue : added) {
            QueueView previous = removed.remove(queue.id());
            if (!queue.equals(previous)) {
                created += previous == null && isClientQueue(queue) ? 1 : 0;
                recordChanged(queue, diffs);
            }
        }
        removed.values().forEach(queue -> recordDeleted(queue, diffs));
    }

    /// Whether the queue is visible to clients, unlike the queue of a delayed exchange.
    private static boolean isClientQueue(QueueView queue) {
        return queue.type() != QueueView.Type.DELAYED;
    }

    /// The number of client queues that were added by views so far.
    long createdCount() {
        return created;
    }

    /// The number of client queues that were removed by views so far.
    long deletedCount() {
        return deleted;
    }

    private static List<QueueView> queuesOf(VhostView vhost) {
        List<QueueView> all = new ArrayList<>(vhost.queues());
        all.addAll(vhost.delayQueues());
        return all;
    }

    private static void recordChanged(QueueView queue, Map<Integer, QueueDiff> diffs) {
        diffFor(queue.group(), diffs).changed.add(queue);
    }

    private void recordDeleted(QueueView queue, Map<Integer, QueueDiff> diffs) {
        deleted += isClientQueue(queue) ? 1 : 0;
        diffFor(queue.group(), diffs).deletedIds.add(queue.id());
    }

    private static QueueDiff diffFor(int group, Map<Integer, QueueDiff> diffs) {
        return diffs.computeIfAbsent(
                group, g -> new QueueDiff(new ArrayList<>(), new ArrayList<>()));
    }

    /// Returns the queues that are stored in the raft group.
    public static Collection<QueueView> queuesInGroup(TopologyView view, int group) {
        List<QueueView> found = new ArrayList<>();
        for (VhostView vhost : view.vhosts()) {
            for (QueueView queue : queuesOf(vhost)) {
                if (queue.group() == group) {
                    found.add(queue);
                }
            }
        }
        return found;
    }
}
