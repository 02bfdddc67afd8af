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
/// the number of masters stays the same when leaders change or nodes fail. An outdated list of masters
/// then has a node that is down or a replica, which the client notices. A third of the nodes are replicas,
/// so that every master is reachable after the loss of one zone of three.
final class MasterSelector {
    private MasterSelector() {}

    /// Returns a master for each shard, in their order.
    ///
    /// @param nodes those with a Redis port; not empty
    static List<Listener> select(List<Listener> nodes, List<Shard> shards) {
        int replicas = (nodes.size() + 1) / 3;
        Comparator<Listener> availableFirst =
                Comparator.comparing((Listener node) -> !node.isReachable())
                        .thenComparing(Listener::isDrained);
        List<Listener> masters =
                nodes.stream()
                        .sorted(
                                availableFirst
                                        .thenComparingInt(node -> distance(node, shards))
                                        .thenComparingInt(Listener::node))
                        .limit(Math.min(nodes.size() - replicas, shards.size()))
                        .toList();
        List<Listener> assigned = new ArrayList<>();
        for (Shard shard : shards) {
            assigned.add(
                    Collections.min(
                            masters,
                            availableFirst.thenComparingInt(node -> distance(node, shard))));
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

    private static int distance(Listener node, List<Shard> shards) {
        return shards.stream().mapToInt(shard -> distance(node, shard)).min().orElse(0);
    }

    /// Orders the leader before the other voters, and those before the nodes that relay.
    private static int distance(Listener node, Shard shard) {
        return node.node() == shard.leader() ? 0 : shard.nodes().contains(node.node()) ? 1 : 2;
    }
}
