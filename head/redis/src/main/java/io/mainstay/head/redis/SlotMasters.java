package io.mainstay.head.redis;

import io.mainstay.head.base.ClusterListeners.Listener;
import io.mainstay.keyspace.api.NamespaceLayout;
import io.mainstay.keyspace.api.SlotSet;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The nodes of a namespace as Redis Cluster presents them. In a split namespace, the [MasterSelector]
/// chooses the masters. A node cannot be both master and replica, so only the nodes without slots are replicas.
///
/// @param slotsByMaster in the order of `nodes`; empty while this node reaches no leader
record SlotMasters(List<Listener> nodes, SequencedMap<Listener, SlotSet> slotsByMaster) {

    static boolean isSplit(RedisConnection connection) {
        return !connection.isSentinelPort()
                && connection.login().isLoggedIn()
                && layoutOf(connection).isSplit();
    }

    private static NamespaceLayout layoutOf(RedisConnection connection) {
        return connection.head().keyspace().layout(connection.login().namespace());
    }

    static SlotMasters of(RedisConnection connection) {
        RedisTopology.View view = RedisTopology.of(connection);
        NamespaceLayout layout = layoutOf(connection);
        if (!(view.master() instanceof Listener master)) {
            return new SlotMasters(view.nodes(), new LinkedHashMap<>());
        }
        return layout.isSplit()
                ? ofSplit(view.nodes(), layout)
                : new SlotMasters(view.nodes(), new LinkedHashMap<>(Map.of(master, SlotSet.ALL)));
    }

    /// Gives every slot a master, also while this node reaches no leader.
    static SlotMasters ofSplit(RedisConnection connection, String namespace) {
        return ofSplit(
                RedisTopology.of(connection).nodes(),
                connection.head().keyspace().layout(namespace));
    }

    private static SlotMasters ofSplit(List<Listener> nodes, NamespaceLayout layout) {
        SequencedMap<Listener, SlotSet> slots =
                new TreeMap<>(Comparator.comparingInt(Listener::node));
        List<Listener> masters = MasterSelector.select(nodes, layout.shards());
        for (int i = 0; i < masters.size(); i++) {
            slots.merge(masters.get(i), layout.shards().get(i).slots(), SlotSet::plus);
        }
        return new SlotMasters(nodes, slots);
    }

    SlotSet slotsOf(int node) {
        return slotsByMaster.entrySet().stream()
                .filter(each -> each.getKey().node() == node)
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(SlotSet.EMPTY);
    }

    Listener masterOfSlot(int slot) {
        return slotsByMaster.entrySet().stream()
                .filter(each -> each.getValue().contains(slot))
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /// Returns the node itself if it has slots, or null if no node has.
    @Nullable Listener masterOf(int node) {
        List<Listener> masters = List.copyOf(slotsByMaster.keySet());
        return masters.isEmpty()
                ? null
                : masters.stream()
                        .filter(master -> master.node() == node)
                        .findFirst()
                        .orElse(masters.get(node % masters.size()));
    }

    /// Returns a master, and then its replicas.
    Stream<Listener> shardOf(Listener master) {
        return Stream.concat(
                Stream.of(master),
                nodes.stream()
                        .filter(
                                node ->
                                        !node.equals(master)
                                                && master.equals(masterOf(node.node()))));
    }
}
