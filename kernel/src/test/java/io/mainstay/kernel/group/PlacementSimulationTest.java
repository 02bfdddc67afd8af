package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.group.PlacementSimulation.IntentBug;
import io.mainstay.kernel.group.PlacementSimulation.Summary;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.platform.sim.TestScale;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Runs the [PlacementSimulation]. `mainstay.seed` and `mainstay.seeds` select the seeds.
class PlacementSimulationTest {
    @Test
    void sixNodesLoseNothing() {
        run(6, 10_000, TestScale.of(1, 5, 40));
    }

    @Test
    @LongTest
    void thirtyNodesLoseNothing() {
        run(30, 16_000, 3);
    }

    @Test
    @LongTest
    void groupWhoseMoveLosesItsTargetContinuesAtItsSource() {
        assertThat(
                        IntStream.rangeClosed(1, 3)
                                .map(
                                        seed ->
                                                PlacementSimulation.runLosingATarget(seed)
                                                        .lostTargets())
                                .sum())
                .isPositive();
    }

    @Test
    @LongTest
    void nodesWithRolesLoseNothing() {
        for (int seed = 1; seed <= TestScale.of(1, 3, 30); seed++) {
            assertThat(PlacementSimulation.runWithRoles(seed).acknowledged()).isPositive();
        }
    }

    @Test
    @LongTest
    void groupsGrowToFiveReplicasAndLoseNothing() {
        for (int seed = 1; seed <= TestScale.of(1, 3, 30); seed++) {
            assertThat(PlacementSimulation.runWithFiveReplicas(seed).moves()).isPositive();
        }
    }

    private static void run(int nodes, int chaosMs, int seeds) {
        long first = Long.getLong("mainstay.seed", 1);
        int count =
                Integer.getInteger(
                        "mainstay.seeds", Long.getLong("mainstay.seed") == null ? seeds : 1);
        for (long seed = first; seed < first + count; seed++) {
            Summary summary = PlacementSimulation.run(seed, nodes, chaosMs, IntentBug.NONE);
            System.out.printf("%d nodes, seed %d: %s%n", nodes, seed, summary);
            assertThat(summary.moves()).isPositive();
            assertThat(summary.acknowledged()).isPositive();
        }
    }

    @Test
    @LongTest
    void sameSeedGivesTheSameRun() {
        assertThat(PlacementSimulation.run(1, 5, 5_000, IntentBug.NONE))
                .isEqualTo(PlacementSimulation.run(1, 5, 5_000, IntentBug.NONE));
    }

    @Test
    void bootstrapOnEveryNodeIsCaught() {
        assertCaught(
                "both lead term",
                (node, group) ->
                        group.isActive()
                                ? group
                                : with(
                                        group,
                                        group.replicas(),
                                        group.catchingUp(),
                                        group.outgoing(),
                                        node));
    }

    @Test
    void demotionBeforePromotionIsCaught() {
        assertCaught(
                "too few complete",
                (node, group) -> {
                    List<Integer> staying =
                            group.replicas().stream().filter(group.hosts()::contains).toList();
                    return staying.contains(node) && !group.outgoing().isEmpty()
                            ? with(group, staying, List.of(), group.outgoing(), node)
                            : group;
                });
    }

    @Test
    @LongTest
    void deletionBeforeTheMoveIsCompleteIsCaught() {
        assertCaught(
                "too few complete",
                (node, group) ->
                        with(
                                group,
                                group.replicas(),
                                group.catchingUp(),
                                group.outgoing().stream().filter(other -> other != node).toList(),
                                group.leader()));
    }

    /// The node that has created a group takes it for new again after it has moved away.
    @Test
    @LongTest
    void secondBootstrapFromAnOldIntentIsCaught() {
        Map<Integer, DataGroup> created = new HashMap<>();
        Map<Integer, Integer> reads = new HashMap<>();
        assertCaught(
                "group ",
                (node, group) -> {
                    if (!group.isActive() && group.hosts().isEmpty()) {
                        created.put(group.id(), group);
                    }
                    DataGroup old = created.get(group.id());
                    boolean hasMovedAway =
                            old != null && old.leader() == node && !group.keepsReplicaOn(node);
                    return hasMovedAway && reads.merge(group.id(), 1, Integer::sum) > 1_000
                            ? old
                            : group;
                });
    }

    private static DataGroup with(
            DataGroup group,
            List<Integer> replicas,
            List<Integer> catchingUp,
            List<Integer> outgoing,
            int leader) {
        return new DataGroup(
                group.id(),
                group.factor(),
                group.state(),
                group.version(),
                replicas,
                catchingUp,
                outgoing,
                group.moving(),
                leader);
    }

    private static void assertCaught(String symptom, IntentBug bug) {
        assertThatThrownBy(
                        () ->
                                IntStream.rangeClosed(1, 10)
                                        .forEach(
                                                seed ->
                                                        PlacementSimulation.run(
                                                                seed, 6, 10_000, bug)))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining(symptom)
                .hasMessageNotContaining("no convergence");
    }
}
