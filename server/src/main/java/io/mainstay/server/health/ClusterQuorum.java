package io.mainstay.server.health;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Computes from a [ClusterStatusSnapshot] which raft groups have a quorum, and how many more nodes
/// they can lose. Only voters that are in sync count.
record ClusterQuorum(ClusterStatusSnapshot snapshot) {

    /// Returns the groups that the whole cluster depends on: the registry, the cluster metadata,
    /// and the replicated data groups.
    Collection<RaftGroupReport> sharedGroups() {
        return snapshot.groups().values().stream()
                .filter(group -> !snapshot.isUnreplicated(group))
                .toList();
    }

    List<RaftGroupReport> haltedGroups() {
        return sharedGroups().stream()
                .filter(group -> faultTolerance(group, Set.of()) < 0)
                .toList();
    }

    /// Returns how many arbitrary nodes can fail.
    int faultTolerance() {
        return faultTolerance(sharedGroups());
    }

    /// Returns how many nodes without data replicas can fail.
    int nonDataFaultTolerance() {
        return faultTolerance(
                sharedGroups().stream().filter(group -> !group.isDataGroup()).toList());
    }

    boolean canStop(Set<Integer> nodes) {
        return sharedGroups().stream()
                .filter(group -> faultTolerance(group, nodes) < 0)
                .allMatch(
                        group ->
                                nodes.stream()
                                        .allMatch(node -> snapshot.isPlacedElsewhere(node, group)));
    }

    /// Returns the data groups without a quorum in which a node that is down may vote. Empty if the
    /// node responds, or if the cluster itself needs it.
    List<Integer> dataGroupsHaltedBy(int node) {
        if (snapshot.reports().containsKey(node) || nonDataFaultTolerance() < 0) {
            return List.of();
        }
        return haltedGroups().stream()
                .filter(group -> snapshot.mayVote(node, group))
                .map(RaftGroupReport::id)
                .toList();
    }

    /// The voters that are low on disk and that a majority would need without `node`. The groups
    /// would continue, but only until those disks are full.
    List<Integer> neededLowDisks(int node) {
        Set<Integer> low = new TreeSet<>(snapshot.impairments().keySet());
        low.removeIf(each -> each == node || !snapshot.isDiskLow(each));
        Set<Integer> without = new TreeSet<>(low);
        without.add(node);
        return canStop(without) ? List.of() : List.copyOf(low);
    }

    /// Whether a removed node is still a voter in some group, which is briefly the case after a
    /// removal.
    boolean hasRemovedVoter() {
        return sharedGroups().stream()
                .anyMatch(group -> !snapshot.names().keySet().containsAll(group.voters()));
    }

    /// Whether any data group has a single voter although its replication factor is higher.
    boolean hasUnreplicatedDataGroups() {
        return snapshot.groups().values().stream()
                .anyMatch(group -> snapshot.isUnreplicated(group) && !snapshot.hasFactorOne(group));
    }

    private int faultTolerance(Collection<RaftGroupReport> groups) {
        return groups.stream().mapToInt(group -> faultTolerance(group, Set.of())).min().orElse(0);
    }

    /// Returns how many more voters the group can lose after losing `without`. A negative result
    /// means that it has no quorum.
    private int faultTolerance(RaftGroupReport group, Set<Integer> without) {
        List<Integer> inSync =
                snapshot.inSyncVoters(group).stream()
                        .filter(voter -> !without.contains(voter))
                        .toList();
        int spare = inSync.size() - (group.voters().size() / 2 + 1);
        // Partitioned voters may not reach each other, so they count as one after a further loss.
        int partitioned = (int) inSync.stream().filter(snapshot::isPartitioned).count();
        int linkedSpare = spare - Math.max(0, partitioned - 1);
        return without.isEmpty() ? Math.max(linkedSpare, Math.min(spare, 0)) : linkedSpare;
    }
}
