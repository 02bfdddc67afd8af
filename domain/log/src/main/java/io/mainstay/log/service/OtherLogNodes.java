package io.mainstay.log.service;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Where clients find the other nodes: as each told the cluster when it started.
///
/// @param cluster there since the raft groups are served
record OtherLogNodes(Supplier<Optional<ClusterManager>> cluster, int self) {

    /// See [io.mainstay.log.api.Logs#elsewhere].
    SortedMap<Integer, String> of(String head) {
        Optional<ClusterManager> known = cluster.get();
        if (known.isEmpty()) {
            return Collections.emptySortedMap();
        }
        SortedMap<Integer, String> found = new TreeMap<>();
        known.get()
                .members()
                .byNode()
                .forEach(
                        (node, member) -> {
                            String url = member.clients().get(head);
                            if (node != self && url != null && known.get().isReachable(node)) {
                                found.put(node, reached(url, member));
                            }
                        });
        return found;
    }

    /// Ids of all nodes, including this one.
    SortedSet<Integer> members() {
        SortedSet<Integer> all = new TreeSet<>(Set.of(self));
        cluster.get().ifPresent(known -> all.addAll(known.members().byNode().keySet()));
        return all;
    }

    boolean isReachable(int node) {
        return node == self || cluster.get().map(known -> known.isReachable(node)).orElse(false);
    }

    /// A head that listens on all addresses is reached where the other nodes reach its own.
    private static String reached(String url, ClusterMember member) {
        String address = url.substring(url.indexOf("://") + "://".length());
        String host = hostOf(address);
        boolean everywhere = host.equals("0.0.0.0") || isAny(host);
        return everywhere ? hostOf(member.address()) + address.substring(host.length()) : address;
    }

    /// Of IPv6, in brackets: nothing but zeros.
    private static boolean isAny(String host) {
        return host.matches("\\[[0:]+]");
    }

    private static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }
}
