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
record BrokerDirectory(Supplier<Optional<ClusterManager>> cluster, int self) {

    /// See [io.mainstay.log.api.TopicStore#remoteEndpoints].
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
                                found.put(node, advertisedAddress(url, member));
                            }
                        });
        return found;
    }

    /// Ids of all nodes, including this one.
    SortedSet<Integer> nodeIds() {
        SortedSet<Integer> all = new TreeSet<>(Set.of(self));
        cluster.get().ifPresent(joined -> all.addAll(joined.members().byNode().keySet()));
        return all;
    }

    boolean isReachable(int node) {
        return node == self || cluster.get().map(joined -> joined.isReachable(node)).orElse(false);
    }

    /// A head that listens on all addresses is reached where the other nodes reach its own.
    private static String advertisedAddress(String url, ClusterMember member) {
        String address = url.substring(url.indexOf("://") + "://".length());
        String host = hostOf(address);
        boolean isWildcard = host.equals("0.0.0.0") || isIpv6Wildcard(host);
        return isWildcard ? hostOf(member.address()) + address.substring(host.length()) : address;
    }

    /// Of IPv6, in brackets: nothing but zeros.
    private static boolean isIpv6Wildcard(String host) {
        return host.matches("\\[[0:]+]");
    }

    private static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }
}
