package io.mainstay.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.server.controller.NodeRemovalPlan;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

class ClusterStatusSnapshotTest {

    private static final int META = GroupKind.META.id(1);
    private static final int QUEUES = GroupKind.DATA.id(1);

    private static RaftGroupReport meta(List<Integer> voters, long applied) {
        return new RaftGroupReport(META, "meta", 5, 1, voters, applied, 20_001);
    }

    private static List<RaftGroupReport> queues() {
        return List.of(new RaftGroupReport(QUEUES, "1", 1, 1, List.of(1), 9, 10));
    }

    /// @param up the nodes that respond; each has applied everything
    private static ClusterStatusSnapshot snapshot(int nodes, List<Integer> voters, Integer... up) {
        Map<Integer, String> names = new TreeMap<>();
        for (int node = 1; node <= nodes; node++) {
            names.put(node, "n" + node);
        }
        Map<Integer, List<RaftGroupReport>> reports = new TreeMap<>();
        for (int node : up) {
            List<RaftGroupReport> facts = new java.util.ArrayList<>(List.of(meta(voters, 20_000)));
            if (node == 1) {
                facts.addAll(queues());
            }
            reports.put(node, facts);
        }
        return new ClusterStatusSnapshot(names, reports, Map.of(), Map.of(), Map.of());
    }

    @Test
    void singleNodeCannotStop() {
        ClusterStatusSnapshot one = snapshot(1, List.of(1), 1);
        assertThat(one.canStop(1)).isFalse();
        assertThat(one.messages().stopMessage(1)).isEqualTo("No: n1 is the only node.");
        assertThat(one.messages().summary()).startsWith("One node:");
    }

    @Test
    void secondOfTwoNodesCanStop() {
        ClusterStatusSnapshot two = snapshot(2, List.of(1), 1, 2);
        assertThat(two.canStop(1)).isFalse();
        assertThat(two.messages().stopMessage(1)).contains("it is the only voter");
        assertThat(two.canStop(2)).isTrue();
        assertThat(two.messages().summary()).startsWith("Two nodes: without n1");
        assertThat(two.state())
                .as("as safe as two can be")
                .isEqualTo(ClusterStatusSnapshot.State.HEALTHY);
    }

    @Test
    void clusterIsDegradedUntilItsDataGroupsAreReplicated() {
        assertThat(stateWithOneDataReplica(3, true))
                .isEqualTo(ClusterStatusSnapshot.State.DEGRADED);
    }

    @Test
    void clusterIsHealthyWithOneDataReplicaByChoice() {
        assertThat(stateWithOneDataReplica(1, true)).isEqualTo(ClusterStatusSnapshot.State.HEALTHY);
        assertThat(stateWithOneDataReplica(3, false))
                .isEqualTo(ClusterStatusSnapshot.State.HEALTHY);
    }

    /// Three nodes vote in `meta`, and no replica of the data group is planned beyond node 1.
    private static ClusterStatusSnapshot.State stateWithOneDataReplica(
            int factor, boolean thirdAcceptsReplicas) {
        ClusterStatusSnapshot three = snapshot(3, List.of(1, 2, 3), 1, 2, 3);
        NodeCapacity accepting = new NodeCapacity(-1, 0, 0, true);
        NodeCapacity third = new NodeCapacity(-1, 0, 0, thirdAcceptsReplicas);
        return new ClusterStatusSnapshot(
                        three.names(),
                        three.reports(),
                        Map.of(),
                        Map.of(),
                        Map.of(1, accepting, 2, accepting, 3, third))
                .withIntent(Map.of(QUEUES, DataGroup.settled(QUEUES, factor, List.of(1), 1)))
                .state();
    }

    @Test
    void removedNodeBrieflyRemainsAVoter() {
        ClusterStatusSnapshot two = snapshot(2, List.of(1, 2, 3), 1, 2);
        assertThat(two.messages().summary())
                .isEqualTo("No node may be lost at this moment: a node was just removed.");
        assertThat(two.messages().stopMessage(2)).endsWith("since a node was just removed.");
        assertThat(two.state()).isEqualTo(ClusterStatusSnapshot.State.DEGRADED);
    }

    @Test
    void anyOfThreeNodesCanStopWhileAllAreUp() {
        ClusterStatusSnapshot three = snapshot(3, List.of(1, 2, 3), 1, 2, 3);
        assertThat(List.of(1, 2, 3)).allMatch(three::canStop);
        assertThat(three.messages().stopMessage(1))
                .contains("Its unreplicated queues and topics are unavailable");
        assertThat(three.messages().stopMessage(2)).doesNotContain("queues");
        assertThat(three.messages().summary()).startsWith("Any one node may be lost");
        ClusterStatusSnapshot two = snapshot(3, List.of(1, 2, 3), 1, 3);
        assertThat(two.canStop(1)).isFalse();
        assertThat(two.canStop(2)).as("it is away already").isTrue();
        assertThat(two.messages().stopMessage(3)).contains("n2 is unreachable");
        assertThat(two.messages().summary()).startsWith("No node may be lost at this moment: n2");
        ClusterStatusSnapshot one = snapshot(3, List.of(1, 2, 3), 1);
        assertThat(one.messages().summary())
                .startsWith("The cluster has no quorum: n2, n3 are unreachable");
        assertThat(three.state()).isEqualTo(ClusterStatusSnapshot.State.HEALTHY);
        assertThat(two.state()).isEqualTo(ClusterStatusSnapshot.State.DEGRADED);
        assertThat(one.state()).isEqualTo(ClusterStatusSnapshot.State.HALTED);
        ClusterStatusSnapshot leaderless = snapshot(3, List.of(1, 2, 3), 2, 3);
        RaftGroupReport meta = leaderless.groups().get(META);
        assertThat(leaderless.leader(meta)).as("its leader is away").isEqualTo(-1);
        assertThat(leaderless.lag(meta)).isEqualTo(Map.of(2, 0L, 3, 0L));
    }

    @Test
    void anUnreplicatedGroupWithoutALeaderIsNamed() {
        ClusterStatusSnapshot all = snapshot(3, List.of(1, 2, 3), 1, 2, 3);
        Map<Integer, List<RaftGroupReport>> reports = new TreeMap<>(all.reports());
        reports.put(
                1,
                List.of(
                        meta(List.of(1, 2, 3), 20_000),
                        new RaftGroupReport(QUEUES, "orders", 1, -1, List.of(1), 9, 10)));
        ClusterStatusSnapshot leaderless =
                new ClusterStatusSnapshot(all.names(), reports, Map.of(), Map.of(), Map.of());

        assertThat(all.messages().summary()).doesNotContain("unavailable");
        assertThat(leaderless.messages().summary()).endsWith("unavailable: orders.");
        assertThat(leaderless.state()).isEqualTo(ClusterStatusSnapshot.State.DEGRADED);
    }

    /// Five nodes, three of which have data replicas.
    private static ClusterStatusSnapshot five(Integer... up) {
        ClusterStatusSnapshot all = snapshot(5, List.of(1, 2, 3, 4, 5), up);
        Map<Integer, List<RaftGroupReport>> reports = new TreeMap<>(all.reports());
        RaftGroupReport queues =
                new RaftGroupReport(QUEUES, "1", 1, up[0], List.of(1, 2, 3), 9, 10);
        reports.replaceAll(
                (node, facts) ->
                        node > 3 ? facts : List.of(meta(List.of(1, 2, 3, 4, 5), 20_000), queues));
        return new ClusterStatusSnapshot(all.names(), reports, Map.of(), Map.of(), Map.of());
    }

    @Test
    void twoOfFiveCanFailUnlessBothHaveDataReplicas() {
        assertThat(five(1, 2, 3, 4, 5).messages().summary())
                .isEqualTo("Any one node may be lost, or two if one of them has no data replicas.");
        ClusterStatusSnapshot four = five(1, 3, 4, 5);
        assertThat(four.messages().summary())
                .isEqualTo("No node but n4 or n5 may be lost at this moment: n2 is unreachable.");
        assertThat(four.canStop(5)).isTrue();
        assertThat(four.canStop(3)).isFalse();
        assertThat(five(1, 4, 5).messages().summary())
                .startsWith("Durable queues, topics and transactions have no quorum: n2, n3");
    }

    @Test
    void laggingVoterDoesNotCount() {
        ClusterStatusSnapshot all = snapshot(3, List.of(1, 2, 3), 1, 2, 3);
        Map<Integer, List<RaftGroupReport>> reports = new TreeMap<>(all.reports());
        reports.put(3, List.of(meta(List.of(1, 2, 3), 5_000)));
        ClusterStatusSnapshot late =
                new ClusterStatusSnapshot(
                        all.names(), reports, Map.of(2, 12_345L), Map.of(), Map.of());
        assertThat(late.messages().clockSkewMessage()).contains("n2 is 12.3 s ahead");
        assertThat(all.messages().clockSkewMessage()).isEmpty();
        assertThat(late.lag(3)).isEqualTo(15_000);
        assertThat(late.lag(2)).isZero();
        assertThat(late.canStop(2)).isFalse();
        assertThat(late.messages().stopMessage(2)).contains("has not caught up yet");
        assertThat(late.canStop(3)).isTrue();
    }

    @Test
    void voterThatLacksOneEntryCountsOnlyOnceItHasCaughtUp() {
        ClusterStatusSnapshot all = snapshot(3, List.of(1, 2, 3), 1, 2, 3);
        Map<Integer, List<RaftGroupReport>> reports = new TreeMap<>(all.reports());
        reports.put(3, List.of(meta(List.of(1, 2, 3), 19_999)));
        ClusterStatusSnapshot late =
                new ClusterStatusSnapshot(all.names(), reports, Map.of(), Map.of(), Map.of());

        assertThat(late.messages().stopMessage(2))
                .startsWith("No")
                .contains("n3 has not caught up yet");
        assertThat(late.with(late.lagging(), Map.of()).canStop(2)).isTrue();
    }

    @Test
    void impairedNodeDegradesTheCluster() {
        ClusterStatusSnapshot low =
                snapshot(3, List.of(1, 2, 3), 1, 2, 3)
                        .with(Set.of(), Map.of(3, Set.of(Impairment.DISK_LOW)));

        assertThat(low.state()).isEqualTo(ClusterStatusSnapshot.State.DEGRADED);
        assertThat(low.messages().summary())
                .startsWith("Any one node may be lost.")
                .endsWith(" n3 is low on disk.");
        assertThat(low.messages().stopMessage(2))
                .endsWith("The cluster then depends on n3, which is low on disk.");
        assertThat(low.messages().stopMessage(3)).doesNotContain("depend");
    }

    @Test
    void nodeBetweenTwoPartitionedNodesMayNotStop() {
        Set<Impairment> partitioned = Set.of(Impairment.PARTITIONED);
        ClusterStatusSnapshot cut =
                snapshot(3, List.of(1, 2, 3), 1, 2, 3)
                        .with(Set.of(), Map.of(1, partitioned, 2, partitioned));

        assertThat(cut.state()).isEqualTo(ClusterStatusSnapshot.State.DEGRADED);
        assertThat(List.of(1, 2, 3)).filteredOn(cut::canStop).containsExactly(1, 2);
        assertThat(cut.messages().summary()).startsWith("No node but n1 or n2 may be lost");
    }

    @Test
    void criticalZoneIsReported() {
        ClusterStatusSnapshot three = snapshot(3, List.of(1, 2, 3), 1, 2, 3);
        assertThat(three.messages().zoneMessage(Map.of(1, "", 2, "", 3, ""))).isEmpty();
        assertThat(three.messages().zoneMessage(Map.of(1, "a", 2, "b", 3, "c")))
                .isEqualTo("Any one zone may be lost.");
        assertThat(three.messages().zoneMessage(Map.of(1, "a", 2, "b", 3, "b")))
                .endsWith("quorum: b (n2, n3).");
    }

    @Test
    void reportSurvivesEncoding() {
        List<RaftGroupReport> told = List.of(meta(List.of(1, 2), 7), queues().getFirst());
        NodeReport report =
                new NodeReport(
                        told,
                        1_700_000_000_000L,
                        Map.of(QUEUES, 5L),
                        new NodeCapacity(9, 8, 7, true));
        assertThat(NodeReport.read(report.write())).isEqualTo(report);
        assertThat(report.clockOffsetMs(1_699_999_999_000L, 1_699_999_999_200L)).isEqualTo(900);
    }

    @Test
    void nodeCanBeRemovedIfQuorumRemains() {
        ClusterStatusSnapshot three = snapshot(3, List.of(1, 2, 3), 1, 2, 3);
        NodeRemovalPlan second = NodeRemovalPlan.immediate(three, 2, _ -> List.of());
        assertThat(second.problem()).isEmpty();
        assertThat(second.losesData()).isFalse();
        assertThat(second.steps())
                .anyMatch(step -> step.contains("of the 2 remaining nodes, 1 is a voter"));
        assertThat(NodeRemovalPlan.immediate(three, 1, _ -> List.of()).losesData()).isTrue();
        ClusterStatusSnapshot lost =
                snapshot(3, List.of(1, 2, 3), 2, 3)
                        .withIntent(Map.of(QUEUES, DataGroup.settled(QUEUES, 1, List.of(1), 1)));
        assertThat(NodeRemovalPlan.immediate(lost, 1, _ -> List.of()).losesData()).isTrue();
        assertThat(NodeRemovalPlan.immediate(lost, 2, _ -> List.of()).problem())
                .contains("n1 is unreachable");
        assertThat(
                        NodeRemovalPlan.immediate(snapshot(2, List.of(1), 1, 2), 1, _ -> List.of())
                                .problem())
                .contains("it is the only voter");
    }
}
