package io.mainstay.topics.service;

import io.mainstay.common.AdvertisedAddress;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.placement.GroupConstraints;

import java.util.Collections;
import java.util.Map;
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
                            if (node != self && url != null && isListed(joined.get(), node)) {
                                found.put(node, AdvertisedAddress.of(url, member.address()));
                            }
                        });
        return found;
    }

    /// An isolated node cannot tell which nodes are up. It lists all, because a client forgets the
    /// brokers that a response omits, and would be left with this one.
    private static boolean isListed(ClusterManager joined, int node) {
        return joined.hasStarted(node)
                ? joined.outages().outageOf(node).allowsLeading()
                : joined.outages().isIsolated();
    }

    boolean isServing(int node) {
        return cluster.get().map(joined -> joined.isServing(node)).orElse(false);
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

    /// Whether the operator is removing the node, or moving its replicas away.
    boolean isEvacuated(int node) {
        return cluster.get()
                .map(joined -> joined.members().byNode().get(node))
                .filter(
                        member ->
                                member.isLeaving()
                                        || member.replicaPreference()
                                                == ClusterMember.ReplicaPreference.ELSEWHERE)
                .isPresent();
    }

    /// Whether this node lacks the listener that the clients of a raft group use at other nodes.
    boolean lacksListener(GroupConstraints constraints, int group) {
        Map<Integer, ClusterMember> members =
                cluster.get().map(ClusterManager::members).orElse(ClusterMembers.NONE).byNode();
        return members.get(self) instanceof ClusterMember own
                && !constraints.isServedBy(group, own.listeners().keySet())
                && members.values().stream()
                        .map(member -> member.listeners().keySet())
                        .anyMatch(
                                names -> !names.isEmpty() && constraints.isServedBy(group, names));
    }
}
