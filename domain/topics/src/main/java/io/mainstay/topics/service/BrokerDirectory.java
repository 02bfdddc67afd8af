package io.mainstay.topics.service;

import io.mainstay.common.AdvertisedAddress;
import io.mainstay.kernel.cluster.ClusterManager;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Looks up the client endpoints that the other nodes registered with the cluster.
///
/// @param cluster present once the raft groups are running
record BrokerDirectory(Supplier<Optional<ClusterManager>> cluster, int self) {

    /// See [TopicStore#remoteEndpoints].
    SortedMap<Integer, String> remoteEndpoints(String head) {
        Optional<ClusterManager> joined = cluster.get();
        if (joined.isEmpty()) {
            return Collections.emptySortedMap();
        }
        SortedMap<Integer, String> found = new TreeMap<>();
        joined.get()
                .members()
                .byNode()
                .forEach(
                        (node, member) -> {
                            String url = member.clients().get(head);
                            if (node != self && url != null && joined.get().isReachable(node)) {
                                found.put(node, AdvertisedAddress.of(url, member.address()));
                            }
                        });
        return found;
    }

    /// Returns the ids of all nodes, including this one.
    SortedSet<Integer> nodeIds() {
        SortedSet<Integer> all = new TreeSet<>(Set.of(self));
        cluster.get().ifPresent(joined -> all.addAll(joined.members().byNode().keySet()));
        return all;
    }

    boolean isReachable(int node) {
        return node == self || cluster.get().map(joined -> joined.isReachable(node)).orElse(false);
    }
}
