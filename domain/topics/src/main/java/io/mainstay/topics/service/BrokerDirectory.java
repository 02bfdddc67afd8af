package io.mainstay.topics.service;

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
                                found.put(node, advertisedAddress(url, member));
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

    /// A listener that is bound to the wildcard address is advertised with the host of the node's
    /// peer address.
    private static String advertisedAddress(String url, ClusterMember member) {
        String address = url.substring(url.indexOf("://") + "://".length());
        String host = hostOf(address);
        boolean isWildcard = host.equals("0.0.0.0") || isIpv6Wildcard(host);
        return isWildcard ? hostOf(member.address()) + address.substring(host.length()) : address;
    }

    /// Matches a bracketed IPv6 address of only zeros.
    private static boolean isIpv6Wildcard(String host) {
        return host.matches("\\[[0:]+]");
    }

    private static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }
}
