package io.mainstay.server.node;

import io.mainstay.kernel.cluster.VoterPlan;

import java.util.List;

/// Who has copies of queues at one moment, and who needs them.
record DataReplicaPlacement(ClusterStatusSnapshot snapshot) {

    private List<RaftGroupReport> dataGroups() {
        return snapshot.groups().values().stream().filter(RaftGroupReport::isDataGroup).toList();
    }

    /// How many raft groups have queues.
    int groupCount() {
        return dataGroups().size();
    }

    /// In how many raft groups with queues a node votes.
    long voterGroupCount(int node) {
        return dataGroups().stream().filter(group -> group.voters().contains(node)).count();
    }

    /// Whether a node votes in all of them.
    boolean isVoterInAll(int node) {
        return voterGroupCount(node) == dataGroups().size();
    }

    /// Whether all copies that there are to be are on other nodes, and nothing needs those of this one.
    boolean canRelease(int node) {
        List<RaftGroupReport> all = dataGroups();
        return !all.isEmpty()
                && all.stream()
                        .allMatch(
                                group ->
                                        snapshot.leader(group) >= 0
                                                && !group.voters().contains(node)
                                                && group.voters().size() >= VoterPlan.REPLICAS
                                                && group.voters().stream()
                                                        .allMatch(
                                                                voter ->
                                                                        snapshot.isInSync(voter, group)));
    }
}
