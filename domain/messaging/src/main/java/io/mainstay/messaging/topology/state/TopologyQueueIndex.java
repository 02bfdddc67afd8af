package io.mainstay.messaging.topology.state;

import io.mainstay.common.PersistentMap;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.topology.rules.ColocationArgument;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/// Indexes all queues by id, and exclusive queues by owner. Mirrors the virtual hosts' queues, for
/// lookups without a name.
final class TopologyQueueIndex {

    private PersistentMap<Long, QueueView> byId = PersistentMap.empty();
    private final TreeMap<String, TreeMap<Long, QueueView>> byOwner = new TreeMap<>();
    private final TreeMap<Integer, Integer> countByGroup = new TreeMap<>();

    /// The queues with a [ColocationArgument], by virtual host and value.
    private final TreeMap<String, TreeMap<Long, QueueView>> byPartner = new TreeMap<>();

    private static String partnerKey(String vhost, String partner) {
        return vhost.length() + ":" + vhost + partner;
    }

    /// Returns the oldest queue whose [ColocationArgument] has this value.
    @Nullable QueueView findColocatedWith(String vhost, String partner) {
        TreeMap<Long, QueueView> found = byPartner.get(partnerKey(vhost, partner));
        return found == null ? null : found.firstEntry().getValue();
    }

    /// Returns the queues whose [ColocationArgument] has this value, the oldest first.
    Collection<QueueView> allColocatedWith(String vhost, String partner) {
        TreeMap<Long, QueueView> found = byPartner.get(partnerKey(vhost, partner));
        return found == null ? List.of() : found.values();
    }

    void put(QueueView queue) {
        if (ColocationArgument.of(queue.arguments()) instanceof String partner) {
            byPartner
                    .computeIfAbsent(partnerKey(queue.vhost(), partner), _ -> new TreeMap<>())
                    .put(queue.id(), queue);
        }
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
        remove(byOwner, queue.owner(), queue);
        if (ColocationArgument.of(queue.arguments()) instanceof String partner) {
            remove(byPartner, partnerKey(queue.vhost(), partner), queue);
        }
    }

    private static void remove(
            TreeMap<String, TreeMap<Long, QueueView>> index, String key, QueueView queue) {
        TreeMap<Long, QueueView> queues = index.get(key);
        if (queues != null && queues.remove(queue.id()) != null && queues.isEmpty()) {
            index.remove(key);
        }
    }

    void clear() {
        byPartner.clear();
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
