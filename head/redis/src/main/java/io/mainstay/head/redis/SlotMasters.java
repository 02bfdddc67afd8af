package io.mainstay.head.redis;

import io.mainstay.head.base.ClusterListeners.Listener;
import io.mainstay.keyspace.api.NamespaceLayout;
import io.mainstay.keyspace.api.SlotSet;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The nodes of a namespace as Redis Cluster presents them. In a split namespace, a shard's master is its
/// leader. A node cannot be both master and replica, so only the nodes without slots are replicas.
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
        SequencedMap<Listener, SlotSet> slots =
                new TreeMap<>(Comparator.comparingInt(Listener::node));
        if (view.master() instanceof Listener master) {
            for (NamespaceLayout.Shard shard : layout.shards()) {
                slots.merge(
                        layout.isSplit() ? masterFor(view.nodes(), shard.leader()) : master,
                        shard.slots(),
                        SlotSet::plus);
            }
        }
        return new SlotMasters(view.nodes(), slots);
    }

    /// The first reachable node stands in for a leader that is unknown or has no open Redis port.
    static Listener masterFor(List<Listener> nodes, int leader) {
        return Collections.max(
                nodes,
                Comparator.comparing(Listener::isReachable)
                        .thenComparing(node -> node.node() == leader));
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
