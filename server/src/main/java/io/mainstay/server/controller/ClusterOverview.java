package io.mainstay.server.controller;

import io.mainstay.head.base.status.ClusterGroupJson;
import io.mainstay.head.base.status.ClusterJson;
import io.mainstay.head.base.status.ClusterNodeJson;
import io.mainstay.head.base.status.GroupMoveJson;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.GroupState;
import io.mainstay.kernel.placement.HostReport;
import io.mainstay.kernel.placement.NodeRoles;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.NodeCapacity;
import io.mainstay.server.health.RaftGroupReport;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Builds the cluster status of the admin API.
///
/// @param members by node id
record ClusterOverview(
        ClusterStatusSnapshot now,
        Map<Integer, ClusterMember> members,
        GroupDirectory directory,
        int minReplicas) {

    ClusterJson toJson(String clusterId, int formatLevel, ReplicaMover mover) {
        Map<Integer, String> zones = new TreeMap<>();
        members.forEach((node, member) -> zones.put(node, member.zone()));
        Collection<RaftGroupReport> groups = now.groups().values();
        GroupMoves groupMoves = new GroupMoves(now, directory.nodes());
        List<GroupMoveJson> moves = groupMoves.list();
        ReplicaMover.RequestedMove requested = mover.requestedMove(now);
        String moving =
                (groupMoves.summarize(moves)
                                + " "
                                + (requested == null ? "" : requested.progress()))
                        .strip();
        boolean isBalanced =
                moving.isEmpty()
                        && members.values().stream().noneMatch(ClusterMember::isLeaving)
                        && groups.stream().noneMatch(this::hasVoterWithoutRole)
                        && mover.isSettled(now);
        return new ClusterJson(
                clusterId,
                now.state().name(),
                now.messages().summary(),
                now.messages().clockSkewMessage(),
                now.messages().zoneMessage(zones),
                moving,
                requested == null ? 0 : requested.from(),
                formatLevel,
                isBalanced,
                (int) groups.stream().filter(now::isUnderReplicated).count(),
                moves,
                now.names().keySet().stream().map(this::describeNode).toList(),
                groups.stream().map(this::describeGroup).toList());
    }

    private boolean hasVoterWithoutRole(RaftGroupReport group) {
        return !group.isDataGroup()
                && group.voters().size() > 1
                && VoterPlan.forGroup(group.id(), members.values(), Set.of(), minReplicas).stream()
                        .anyMatch(
                                member ->
                                        member.isLeaving()
                                                && group.voters().contains(member.node()));
    }

    private ClusterGroupJson describeGroup(RaftGroupReport group) {
        DataGroup wanted = now.intent().get(group.id());
        GroupState state = directory.group(group.id());
        return new ClusterGroupJson(
                group.name(),
                now.leader(group),
                group.voters(),
                group.end(),
                now.lag(group),
                now.inSyncVoters(group),
                now.isUnderReplicated(group),
                wanted == null ? null : wanted.currentFactor(),
                state == null ? null : state.bytes(),
                state == null ? null : state.writeBytesPerSecond());
    }

    private ClusterNodeJson describeNode(int node) {
        boolean up = now.reports().containsKey(node);
        ClusterMember member = members.get(node);
        HostReport host = up ? directory.node(node) : null;
        NodeCapacity capacity = now.capacity(node);
        NodeRoles roles = member == null ? NodeRoles.ALL : member.roles();
        return new ClusterNodeJson(
                node,
                now.names().getOrDefault(node, ""),
                up ? "up" : "away",
                now.impairments().getOrDefault(node, Set.of()).stream()
                        .map(Impairment::code)
                        .toList(),
                now.leaderCount(node),
                now.hasDataReplicas(node),
                new DataReplicaPlacement(now).voterGroupCount(node),
                host == null ? null : host.bytes(),
                host == null ? null : host.writeBytesPerSecond(),
                host == null ? null : host.copiedBytes(),
                capacity.freeBytes() < 0 ? null : capacity.freeBytes(),
                up ? capacity.busyPercent() : null,
                up ? now.lag(node) : null,
                up ? now.clockOffsetsMs().getOrDefault(node, 0L) : null,
                now.canStop(node),
                now.messages().stopMessage(node),
                member == null ? null : member.address(),
                member == null ? null : member.listeners(),
                member == null ? null : member.isDrained(),
                member == null ? null : member.isLeaving(),
                member == null
                        ? null
                        : member.replicaPreference() == ClusterMember.ReplicaPreference.ELSEWHERE,
                member == null ? null : member.zone(),
                roles.equals(NodeRoles.ALL) ? null : roles.labels(),
                roles.namespace().isEmpty() ? null : roles.namespace(),
                member == null ? null : member.release());
    }
}
