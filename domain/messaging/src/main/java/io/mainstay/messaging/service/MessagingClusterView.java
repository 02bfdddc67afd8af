package io.mainstay.messaging.service;

import io.mainstay.messaging.api.QueuePlacement;

import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/// The nodes of the cluster, by raft id. Any thread.
///
/// @param self this node
/// @param all this node, too
/// @param reachable whether another one can be
/// @param nodeNames what people call a node
record MessagingClusterView(
        int self, Supplier<Set<Integer>> all, IntPredicate reachable, IntFunction<String> nodeNames) {

    /// Of a node that is no part of a cluster.
    static final MessagingClusterView NONE = new MessagingClusterView(0, Set::of, node -> false, Integer::toString);

    boolean isSingleNode() {
        return all.get().size() <= 1;
    }

    /// @param replicas nodes that have one
    QueuePlacement placement(List<Integer> replicas, int leader) {
        List<Integer> online =
                replicas.stream().filter(node -> node == self || reachable.test(node)).toList();
        return new QueuePlacement(
                online.contains(leader) ? nodeNames.apply(leader) : null,
                replicas.stream().map(nodeNames::apply).toList(),
                online.stream().map(nodeNames::apply).toList());
    }
}
