package io.mainstay.messaging.service;

import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.messaging.api.QueuePlacement;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;

/// The cluster's nodes by raft id, as messaging sees them. Thread-safe.
///
/// @param self this node's id
/// @param all supplies the ids of all nodes, including this one
/// @param silentMs see [io.mainstay.kernel.peer.TcpPeerLink#silentMs]
/// @param nodeNames maps a node id to its display name
/// @param directory `null` if this node knows only its own replicas
record MessagingClusterView(
        int self,
        Supplier<Set<Integer>> all,
        IntToLongFunction silentMs,
        IntFunction<String> nodeNames,
        @Nullable GroupDirectory directory) {

    /// The view of a node that is not part of a cluster.
    static final MessagingClusterView NONE =
            new MessagingClusterView(0, Set::of, _ -> Long.MAX_VALUE, Integer::toString, null);

    IntPredicate reachable() {
        return node -> silentMs.applyAsLong(node) == 0;
    }

    boolean isSingleNode() {
        return all.get().size() <= 1;
    }

    /// @param replicas the nodes that have a replica of the queue
    QueuePlacement placement(List<Integer> replicas, int leader) {
        List<Integer> online =
                replicas.stream().filter(node -> node == self || reachable().test(node)).toList();
        return new QueuePlacement(
                online.contains(leader) ? nodeNames.apply(leader) : null,
                replicas.stream().map(nodeNames::apply).toList(),
                online.stream().map(nodeNames::apply).toList());
    }
}
