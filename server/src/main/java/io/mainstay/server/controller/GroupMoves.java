package io.mainstay.server.controller;

import io.mainstay.head.base.status.GroupMoveJson;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.HostReport;
import io.mainstay.kernel.placement.ReplicaReport;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.RaftGroupReport;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Derives the phase and progress of each data group's move from its intent and the nodes' reports.
///
/// ```
/// copying → promoting → demoting → deleting
/// ```
/// @param hosts the reports of the reachable nodes, by node id
record GroupMoves(ClusterStatusSnapshot now, Map<Integer, HostReport> hosts) {

    List<GroupMoveJson> list() {
        List<GroupMoveJson> moves = new ArrayList<>();
        for (RaftGroupReport group : now.groups().values()) {
            DataGroup wanted = now.intent().get(group.id());
            if (wanted == null || !wanted.isAdopted()) {
                continue;
            }
            List<Integer> from =
                    wanted.moving()
                            ? wanted.outgoing()
                            : now.lag(group).keySet().stream()
                                    .filter(node -> !wanted.keepsReplicaOn(node))
                                    .toList();
            if (wanted.moving() || !from.isEmpty()) {
                moves.add(describe(group, wanted, from));
            }
        }
        return moves;
    }

    private GroupMoveJson describe(RaftGroupReport group, DataGroup wanted, List<Integer> from) {
        List<Integer> futureVoters =
                wanted.replicas().stream().filter(node -> !group.voters().contains(node)).toList();
        // Once the new replicas vote, nothing records which of the wanted ones they are.
        List<Integer> to =
                wanted.moving() && futureVoters.isEmpty() ? wanted.replicas() : futureVoters;
        ReplicaReport leader = replica(group.leader(), group.id());
        int percent =
                wanted.catchingUp().stream()
                        .mapToInt(node -> percent(replica(node, group.id()), leader))
                        .min()
                        .orElse(100);
        return new GroupMoveJson(
                group.name(),
                from,
                to,
                phase(wanted, futureVoters),
                leader == null ? 0 : leader.bytes(),
                percent);
    }

    private static String phase(DataGroup wanted, List<Integer> futureVoters) {
        if (!wanted.moving()) {
            return "deleting";
        }
        if (!wanted.catchingUp().isEmpty()) {
            return "copying";
        }
        return futureVoters.isEmpty() ? "demoting" : "promoting";
    }

    /// The log of a replica that copies a snapshot stays empty until it has all the bytes.
    private static int percent(@Nullable ReplicaReport target, @Nullable ReplicaReport leader) {
        if (target == null || leader == null) {
            return 0;
        }
        double share =
                target.endOffset() > 0
                        ? (double) target.endOffset() / Math.max(1, leader.endOffset())
                        : (double) target.receivedBytes() / Math.max(1, leader.bytes());
        return (int) Math.min(99, 100 * share);
    }

    private @Nullable ReplicaReport replica(int node, int group) {
        HostReport host = hosts.get(node);
        return host == null ? null : host.replica(group);
    }

    /// Summarizes moves for the operator; empty if there are none.
    String summarize(List<GroupMoveJson> moves) {
        if (moves.isEmpty()) {
            return "";
        }
        String unreachable =
                moves.stream()
                        .flatMap(move -> move.to().stream())
                        .distinct()
                        .filter(node -> !now.reports().containsKey(node))
                        .map(now::name)
                        .collect(Collectors.joining(", "));
        return "Replicas of %d data group%s are moving.%s"
                .formatted(
                        moves.size(),
                        moves.size() == 1 ? "" : "s",
                        unreachable.isEmpty() ? "" : " Unreachable targets: " + unreachable + ".");
    }
}
