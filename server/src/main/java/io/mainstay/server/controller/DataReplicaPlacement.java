package io.mainstay.server.controller;

import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.RaftGroupReport;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// The placement of the data replicas in one status snapshot. *Data replicas* are a node's replicas
/// of the raft groups that hold durable queues, topics and transactions.
record DataReplicaPlacement(ClusterStatusSnapshot snapshot) {

    private List<RaftGroupReport> dataGroups() {
        return snapshot.groups().values().stream().filter(RaftGroupReport::isDataGroup).toList();
    }

    /// Returns the number of data groups in which a node is a voter.
    long voterGroupCount(int node) {
        return dataGroups().stream().filter(group -> group.voters().contains(node)).count();
    }

    /// Returns the nodes other than `source` that stay and may host data replicas. A node that is down
    /// counts if it has some.
    List<Integer> targets(Collection<ClusterMember> members, int source) {
        return VoterPlan.dataNodeCandidates(members).stream()
                .filter(node -> node != source)
                .filter(this::mayHost)
                .toList();
    }

    /// Returns the first node that still has replicas that the operator has asked to move.
    Optional<Integer> findSource(Collection<ClusterMember> members) {
        return members.stream()
                .filter(
                        member ->
                                member.replicaPreference()
                                        == ClusterMember.ReplicaPreference.ELSEWHERE)
                .map(ClusterMember::node)
                .filter(snapshot::hasDataReplicas)
                .findFirst();
    }

    boolean mayHost(int node) {
        return snapshot.reports().containsKey(node)
                ? snapshot.capacity(node).acceptsReplicas()
                : snapshot.hasDataReplicas(node);
    }

    /// Returns the highest number of wanted replicas among the groups on a node.
    int maxReplicas(int node) {
        return snapshot.intent().values().stream()
                .filter(group -> group.isActive() && group.hosts().contains(node))
                .mapToInt(group -> group.replicas().size())
                .max()
                .orElse(0);
    }
}
