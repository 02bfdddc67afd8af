package io.mainstay.server.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.status.GroupMoveJson;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.GroupContents;
import io.mainstay.server.health.NodeCapacity;
import io.mainstay.server.health.RaftGroupReport;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The quorum checks and plans of six nodes that host different data groups.
class PerGroupPlansTest {
    private static final List<Integer> NODES = List.of(1, 2, 3, 4, 5, 6);
    private static final GroupContents CONTENTS =
            groups -> groups.contains(3) ? List.of("topic clicks") : List.of();

    private final Map<Integer, DataGroup> intent =
            new TreeMap<>(
                    Map.of(
                            1,
                            DataGroup.settled(1, 3, List.of(1, 2, 3), 1),
                            2,
                            DataGroup.settled(2, 3, List.of(4, 5, 6), 4),
                            3,
                            DataGroup.settled(3, 1, List.of(6), 6)));
    private final List<ClusterMember> members =
            NODES.stream()
                    .map(
                            node ->
                                    new ClusterMember(
                                            node,
                                            "n" + node,
                                            "",
                                            "",
                                            new TreeMap<>(),
                                            "",
                                            "",
                                            FormatLevel.V0_3))
                    .toList();

    /// A replica that is catching up still sees the group's first voter.
    private ClusterStatusSnapshot without(Integer... down) {
        Map<Integer, String> names = new TreeMap<>();
        Map<Integer, List<RaftGroupReport>> reports = new TreeMap<>();
        Map<Integer, NodeCapacity> capacities = new TreeMap<>();
        for (int node : NODES) {
            names.put(node, "n" + node);
            if (List.of(down).contains(node)) {
                continue;
            }
            List<RaftGroupReport> replicas =
                    new ArrayList<>(
                            List.of(
                                    new RaftGroupReport(
                                            0, "meta", 1, 1, NODES.subList(0, 5), 9, 10)));
            for (DataGroup group : intent.values()) {
                if (group.hosts().contains(node)) {
                    replicas.add(
                            new RaftGroupReport(
                                    group.id(),
                                    "" + group.id(),
                                    1,
                                    group.hosts().getFirst(),
                                    group.hosts(),
                                    9,
                                    10));
                } else if (group.catchingUp().contains(node)) {
                    replicas.add(
                            new RaftGroupReport(
                                    group.id(), "" + group.id(), 1, -1, List.of(1), 0, 1));
                }
            }
            reports.put(node, replicas);
            capacities.put(node, new NodeCapacity(1L << 40, 0, 0, true));
        }
        return new ClusterStatusSnapshot(names, reports, Map.of(), Map.of(), capacities)
                .withIntent(intent);
    }

    private void moveOnlyReplicaToNodeTwo(List<Integer> catchingUp) {
        intent.put(
                3,
                new DataGroup(
                        3,
                        1,
                        DataGroup.State.ACTIVE,
                        1,
                        List.of(2),
                        catchingUp,
                        List.of(6),
                        true,
                        2));
    }

    @Test
    void nodeMayStopUnlessItSharesAGroupWithOneThatIsDown() {
        ClusterStatusSnapshot now = without(2);
        assertThat(NODES.stream().filter(now::canStop)).containsExactly(2, 4, 5, 6);
        assertThat(now.messages().summary()).contains("n4 or n5 or n6");
        assertThat(now.groups().values().stream().filter(now::isUnderReplicated))
                .extracting(RaftGroupReport::id)
                .containsExactly(0, 1);
    }

    @Test
    void unreachableNodeLeadsNoGroup() {
        assertThat(without().leaderCount(1)).isPositive();
        assertThat(without(1).leaderCount(1)).isZero();
    }

    @Test
    void groupThatNoNodeReportsIsHalted() {
        assertThat(without().state()).isEqualTo(ClusterStatusSnapshot.State.HEALTHY);
        assertThat(without(4, 5, 6).state()).isEqualTo(ClusterStatusSnapshot.State.HALTED);
    }

    @Test
    void onlyReplicaIsMovedOrItsLossIsNamed() {
        NodeRemovalPlan running = NodeRemovalPlan.evacuating(without(), members, 6, CONTENTS);
        assertThat(running.evacuates()).isTrue();
        assertThat(running.losesData()).isFalse();
        assertThat(NodeRemovalPlan.immediate(without(), 6, CONTENTS).losesData()).isTrue();
        assertThat(NodeRemovalPlan.immediate(without(), 5, CONTENTS).losesData()).isFalse();
        assertThat(NodeRemovalPlan.evacuating(without(6), members, 6, CONTENTS).loss().messages())
                .anyMatch(message -> message.contains("topic clicks"));
        assertThat(NodeReplacementPlan.of(without(), members, 6, CONTENTS).loss().isAny())
                .isFalse();
        assertThat(NodeReplacementPlan.of(without(6), members, 6, CONTENTS).loss().isAny())
                .isTrue();
    }

    @Test
    void incompleteReplicaDoesNotReplaceTheOnlyOne() {
        intent.remove(2);
        moveOnlyReplicaToNodeTwo(List.of(2));
        assertThat(without(6).groups().get(3).voters()).containsExactly(6);
        assertThat(ReplacementReconciler.isNeeded(without(6), 6, false)).isTrue();
        assertThat(ReplacementReconciler.isNeeded(without(6), 6, true)).isFalse();
        assertThat(new GroupMoves(without(), Map.of()).list())
                .containsExactly(new GroupMoveJson("3", List.of(6), List.of(2), "copying", 0, 0));
    }

    @Test
    void moveThatIsStalledInDemotingNamesItsTarget() {
        moveOnlyReplicaToNodeTwo(List.of());
        GroupMoves moves = new GroupMoves(without(2), Map.of());

        assertThat(moves.list())
                .containsExactly(
                        new GroupMoveJson("3", List.of(6), List.of(2), "demoting", 0, 100));
        assertThat(moves.summarize(moves.list())).endsWith("Unreachable targets: n2.");
    }

    @Test
    void moveInDemotingNamesAllNodesThatKeepAReplica() {
        intent.put(
                1,
                new DataGroup(
                        1,
                        3,
                        DataGroup.State.ACTIVE,
                        1,
                        List.of(1, 2, 4),
                        List.of(),
                        List.of(3),
                        true,
                        1));

        assertThat(new GroupMoves(without(), Map.of()).list())
                .containsExactly(
                        new GroupMoveJson("1", List.of(3), List.of(1, 2, 4), "demoting", 0, 100));
    }

    @Test
    void movingOnlyReplicaDependsOnBothVoters() {
        moveOnlyReplicaToNodeTwo(List.of());
        assertThat(without().state()).isEqualTo(ClusterStatusSnapshot.State.HEALTHY);
        assertThat(
                        NODES.stream()
                                .filter(
                                        node ->
                                                NodeRemovalPlan.immediate(without(), node, CONTENTS)
                                                        .losesData()))
                .containsExactly(2, 6);
    }

    @Test
    void onlyReplicaThatHasLostItsMoveTargetIsNotListedAsLost() {
        moveOnlyReplicaToNodeTwo(List.of());

        assertThat(NodeRemovalPlan.immediate(without(2), 2, CONTENTS).loss().messages())
                .satisfiesExactly(
                        groups -> assertThat(groups).contains("have no quorum: 3."),
                        contents ->
                                assertThat(contents)
                                        .startsWith("Recent writes")
                                        .contains("topic clicks"));
        assertThat(NodeRemovalPlan.immediate(without(2, 6), 2, CONTENTS).loss().messages())
                .anyMatch(message -> message.contains("will be lost: topic clicks"));
    }

    @Test
    void planNamesEveryGroupWithoutAQuorum() {
        intent.clear();
        for (int id = 1; id <= 8; id++) {
            intent.put(id, DataGroup.settled(id, 3, List.of(1, 5, 6), 1));
        }

        assertThat(
                        NodeRemovalPlan.immediate(
                                        without(5, 6),
                                        6,
                                        groups ->
                                                groups.stream()
                                                        .filter(intent::containsKey)
                                                        .map(id -> "queue q" + id)
                                                        .toList())
                                .loss()
                                .messages())
                .satisfiesExactly(
                        groups -> assertThat(groups).contains("1, 2, 3, 4, 5, 6, 7, 8."),
                        contents -> assertThat(contents).contains("queue q1,", "queue q8."));
    }

    @Test
    void nodeIsEmptiedOnlyIfEnoughOthersRemain() {
        intent.put(4, DataGroup.settled(4, 5, NODES.subList(0, 5), 1));
        assertThat(ReplicaMover.evacuation(without(), members, 1, 6).moves()).hasSize(1);
        assertThat(ReplicaMover.evacuation(without(), members, 1, 1).moves()).isEmpty();
        assertThat(ReplicaMover.evacuation(without(), members.subList(0, 5), 1, 2).problem())
                .contains("need 5 other nodes");
    }

    @Test
    void targetThatDoesNotRespondIsNamedInTheRejection() {
        ReplicaMovePlan plan = ReplicaMover.evacuation(without(6), members, 1, 6);
        assertThat(plan.moves()).isEmpty();
        assertThat(plan.problem()).contains(without(6).name(6) + " did not respond");
    }

    @Test
    void groupWithoutAQuorumBlocksOnlyItsOwnNodes() {
        ClusterStatusSnapshot now = without(4, 6);
        assertThat(NODES.stream().filter(now::canStop)).containsExactly(1, 2, 3);
        assertThat(NODES)
                .filteredOn(
                        node ->
                                NodeReplacementPlan.of(now, members, node, CONTENTS)
                                        .problem()
                                        .isEmpty())
                .containsExactly(1, 2, 3);

        intent.put(2, DataGroup.settled(2, 3, List.of(3, 4, 5), 3));
        intent.remove(3);
        assertThat(ReplacementReconciler.isNeeded(without(3, 4), 6, false)).isFalse();
    }

    @Test
    void removalThatCouldNeverFinishIsRejected() {
        ClusterStatusSnapshot now = without();
        List.of(4, 5, 6)
                .forEach(
                        node ->
                                now.capacities()
                                        .put(node, new NodeCapacity(1L << 40, 0, 0, false)));
        assertThat(NodeRemovalPlan.evacuating(now, members, 3, CONTENTS).problem())
                .contains("--now");
    }
}
