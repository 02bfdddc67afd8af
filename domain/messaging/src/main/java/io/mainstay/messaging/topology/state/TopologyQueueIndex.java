package io.mainstay.messaging.topology.state;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.topology.view.PersistentMap;

import java.util.List;
import java.util.TreeMap;

/// Indexes all queues by id, and exclusive queues by owner. Mirrors the virtual hosts' queues, for
/// lookups without a name.
final class TopologyQueueIndex {

    private PersistentMap<Long, QueueView> byId = PersistentMap.empty();
    private final TreeMap<String, TreeMap<Long, QueueView>> byOwner = new TreeMap<>();
    private final TreeMap<Integer, Integer> countByGroup = new TreeMap<>();

    void put(QueueView queue) {
        if (byId.get(queue.id()) == null) {
            countByGroup.merge(queue.group(), 1, Integer::sum);
        }
        byId = byId.with(queue.id(), queue);
        if (queue.isExclusive()) {
            byOwner.computeIfAbsent(queue.owner(), owner -> new TreeMap<>()).put(queue.id(), queue);
        }
    }

    void remove(QueueView queue) {
        if (byId.get(queue.id()) != null) {
            countByGroup.merge(queue.group(), -1, Integer::sum);
        }
        byId = byId.without(queue.id());
        TreeMap<Long, QueueView> owned = byOwner.get(queue.owner());
        if (owned != null) {
            owned.remove(queue.id());
            if (owned.isEmpty()) {
                byOwner.remove(queue.owner());
            }
        }
    }

    void clear() {
        byId = PersistentMap.empty();
        byOwner.clear();
        countByGroup.clear();
    }

    PersistentMap<Long, QueueView> byId() {
        return byId;
    }

    int countIn(int group) {
        return countByGroup.getOrDefault(group, 0);
    }

    int size() {
        return byId.size();
    }

    /// Returns a connection's exclusive queues in declaration order.
    List<QueueView> ownedBy(String owner) {
        TreeMap<Long, QueueView> owned = byOwner.get(owner);
        return owned == null ? List.of() : List.copyOf(owned.values());
    }
}
