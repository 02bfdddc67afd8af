package io.mainstay.head.redis;

import io.mainstay.head.base.ClusterListeners.Listener;
import io.mainstay.keyspace.api.NamespaceLayout.Shard;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Chooses the node that clients see as the master of each shard: its leader, where possible.
///
/// Clients send `SCAN` to each master that they know, and would miss the keys of an additional one. So
/// the number of masters stays the same when leaders change or a node fails. An outdated list of masters
/// then has a node that is down or a replica, and the client gets an error.
final class MasterSelector {
    private MasterSelector() {}

    /// Returns a master for each shard, in their order.
    ///
    /// @param nodes those with a Redis port; not empty
    static List<Listener> select(List<Listener> nodes, List<Shard> shards) {
        boolean isAnyReachable = nodes.stream().anyMatch(Listener::isReachable);
        List<Listener> masters =
                nodes.stream()
                        .filter(node -> node.isReachable() || !isAnyReachable)
                        .sorted(
                                Comparator.<Listener>comparingInt(
                                                node ->
                                                        shards.stream()
                                                                .mapToInt(
                                                                        shard ->
                                                                                distance(
                                                                                        node,
                                                                                        shard))
                                                                .min()
                                                                .orElse(0))
                                        .thenComparingInt(Listener::node))
                        .limit(Math.clamp(nodes.size() - 1L, 1, shards.size()))
                        .toList();
        List<Listener> assigned = new ArrayList<>();
        for (Shard shard : shards) {
            assigned.add(
                    Collections.min(
                            masters, Comparator.comparingInt(node -> distance(node, shard))));
        }
        for (Listener master : masters) {
            if (!assigned.contains(master)) {
                int spare =
                        IntStream.range(0, shards.size())
                                .boxed()
                                .filter(i -> Collections.frequency(assigned, assigned.get(i)) > 1)
                                .min(Comparator.comparingInt(i -> distance(master, shards.get(i))))
                                .orElseThrow();
                assigned.set(spare, master);
            }
        }
        return assigned;
    }

    /// Orders the leader before the other voters, and those before the nodes that relay.
    private static int distance(Listener node, Shard shard) {
        return node.node() == shard.leader() ? 0 : shard.nodes().contains(node.node()) ? 1 : 2;
    }
}
