package io.mainstay.kernel.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.controller.PlanInput.Hosting;
import io.mainstay.kernel.controller.PlanInput.Liveness;
import io.mainstay.kernel.controller.PlanInput.Load;
import io.mainstay.kernel.controller.PlanInput.Node;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;
import io.mainstay.kernel.placement.NodeRoles;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.platform.sim.TestScale;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class PlacementPlannerTest {
    private static final int SEEDS = TestScale.of(20, 200, 1_000);
    private static final long GIB = 1L << 30;

    private static PlannedCluster cluster(int size) {
        return new PlannedCluster(8, 1).growTo(size, 1).converge();
    }

    private static int spread(
            PlannedCluster cluster, Function<Integer, Predicate<DataGroup>> counts) {
        IntSummaryStatistics stats =
                cluster.nodes.keySet().stream()
                        .mapToInt(
                                node ->
                                        (int)
                                                cluster.groups().stream()
                                                        .filter(counts.apply(node))
                                                        .count())
                        .summaryStatistics();
        return stats.getMax() - stats.getMin();
    }

    @Test
    void smallClustersKeepTheirGroups() {
        assertThat(cluster(2).groups())
                .hasSize(8)
                .allMatch(group -> group.replicas().equals(List.of(1)));
        PlannedCluster three = cluster(3);
        assertThat(three.groups()).hasSize(8).allMatch(group -> group.replicas().size() == 3);
        assertThat(spread(three, node -> group -> group.leader() == node)).isEqualTo(1);
    }

    @Test
    void minimumFactorAppliesToExistingGroupsOnceFinalized() {
        PlannedCluster cluster = cluster(6);
        cluster.apply(new DataGroupCommand.RequestFactor(1));
        cluster.apply(new DataGroupCommand.RequestShards(NodePool.shared(NodeRole.KEYS), 2));
        List<Integer> sizes = sizes(cluster.converge());
        assertThat(sizes).containsOnly(1, 3);

        cluster.formatLevel = FormatLevel.V0_4;
        cluster.apply(new DataGroupCommand.SetMinFactor(4));
        assertThat(cluster.plan()).isEmpty();
        cluster.formatLevel = FormatLevel.V0_5;
        assertThat(sizes(cluster.converge())).hasSameSizeAs(sizes).containsOnly(5);

        cluster.apply(new DataGroupCommand.SetMinFactor(1));
        assertThat(sizes(cluster.converge())).isEqualTo(sizes);
    }

    private static List<Integer> sizes(PlannedCluster cluster) {
        return cluster.groups().stream().map(group -> group.replicas().size()).toList();
    }

    @Test
    void adjacentGroupsOfAGrownNodeGetDifferentLeaders() {
        assertThat(cluster(1).growTo(3, 1).converge().groups())
                .extracting(DataGroup::leader)
                .containsExactly(1, 2, 3, 1, 2, 3, 1, 2);
    }

    /// Twelve of the 24 replicas must move each way, whether the nodes come at once or one by one.
    @Test
    void growingToSixAndBackCopiesLittleMoreThanNecessary() {
        for (int seed = 0; seed < SEEDS; seed++) {
            int zones = seed % 4 < 2 ? 1 : 3;
            PlannedCluster cluster = new PlannedCluster(8, seed).growTo(3, zones).converge();
            cluster.intent().ids().forEach(id -> cluster.loads.put(id, new Load(10 * GIB, 0)));
            long bytes = 0;
            for (int size = seed % 2 == 0 ? 4 : 6; size <= 6; size++) {
                bytes += cluster.growTo(size, zones).converge().copiedBytes;
            }
            assertThat(bytes / GIB).as("seed %d", seed).isBetween(120L, 144L);
            assertThat(cluster.nodes.keySet())
                    .allMatch(
                            node ->
                                    cluster.usage(node, Load::bytes) == 40 * GIB
                                            && cluster.on(node).size() == 12);
            assertThat(spread(cluster, node -> group -> group.leader() == node))
                    .isLessThanOrEqualTo(1);

            List.of(4, 5, 6).forEach(node -> cluster.set(node, Liveness.UP, Hosting.FORBIDDEN));
            assertThat(cluster.converge().copiedBytes).isEqualTo(120 * GIB);
            assertThat(cluster.groups())
                    .allMatch(group -> group.replicas().equals(List.of(1, 2, 3)));
        }
    }

    @Test
    void randomClustersConvergeToAValidPlacement() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed * 7_919L);
            int zones = 1 + random.nextInt(5);
            PlannedCluster cluster =
                    new PlannedCluster(1 + random.nextInt(16), seed).growTo(3, zones).converge();
            cluster.apply(new DataGroupCommand.RequestFactor(random.nextBoolean() ? 1 : 5));
            int size = 7 + random.nextInt(12);
            for (int event = 0; event < 20; event++) {
                cluster.growTo(1 + random.nextInt(size), zones);
                cluster.set(
                        1 + random.nextInt(cluster.nodes.size()),
                        pick(random, Liveness.values()),
                        pick(random, Hosting.values()));
                cluster.intent()
                        .ids()
                        .forEach(
                                id ->
                                        cluster.loads.putIfAbsent(
                                                id,
                                                new Load(
                                                        (long)
                                                                (Math.pow(random.nextDouble(), 4)
                                                                        * 100
                                                                        * GIB),
                                                        random.nextInt(20 << 20))));
                cluster.step();
            }
            cluster.converge().growTo(size, zones);
            IntStream.rangeClosed(1, size)
                    .forEach(
                            node ->
                                    cluster.set(
                                            node,
                                            Liveness.UP,
                                            node == size ? Hosting.FORBIDDEN : Hosting.ALLOWED));
            cluster.converge();

            assertThat(cluster.on(size)).isEmpty();
            cluster.nodes.remove(size);
            for (DataGroup group : cluster.groups()) {
                assertThat(group.replicas())
                        .as("seed %d", seed)
                        .hasSize(group.factor())
                        .contains(group.leader());
                assertThat(group.replicas().stream().map(node -> node % zones).distinct())
                        .hasSize(Math.min(zones, group.factor()));
            }
            if (zones == 1) {
                assertThat(
                                spread(
                                        cluster,
                                        node ->
                                                group ->
                                                        group.factor() != 3
                                                                && group.replicas().contains(node)))
                        .isLessThanOrEqualTo(1);
            }
        }
    }

    private static <T> T pick(Random random, T[] values) {
        return values[random.nextBoolean() ? 0 : random.nextInt(values.length)];
    }

    @Test
    void nodeBuildsALimitedNumberOfReplicasAtATime() {
        PlannedCluster cluster = new PlannedCluster(64, 1).growTo(3, 1).converge().growTo(4, 1);
        cluster.plan().forEach(cluster::apply);
        assertThat(cluster.on(4)).hasSize(PlannedCluster.MAX_MOVES);
        assertThat(cluster.plan()).isEmpty();
    }

    @Test
    void overloadedNodeIsRelievedAndNoiseThenMovesNothing() {
        for (boolean byDisk : List.of(true, false)) {
            PlannedCluster cluster = cluster(9);
            ToLongFunction<Load> measure = byDisk ? Load::bytes : Load::writeBytesPerSecond;
            Function<Long, Load> load =
                    amount -> byDisk ? new Load(amount, 0) : new Load(0, amount);
            cluster.groups()
                    .forEach(
                            group ->
                                    cluster.loads.put(
                                            group.id(),
                                            load.apply(
                                                    group.replicas().contains(1)
                                                            ? 10 * GIB
                                                            : GIB)));
            long mean =
                    cluster.nodes.keySet().stream()
                                    .mapToLong(node -> cluster.usage(node, measure))
                                    .sum()
                            / 9;
            assertThat(cluster.converge().copied).isPositive();
            assertThat(cluster.nodes.keySet())
                    .allMatch(node -> cluster.usage(node, measure) <= mean * 1.2);

            Map<Integer, Load> steady = Map.copyOf(cluster.loads);
            Random random = new Random(1);
            int copied = 0;
            for (int round = 0; round < 100; round++) {
                cluster.loads.replaceAll(
                        (id, _) ->
                                load.apply(
                                        (long)
                                                (measure.applyAsLong(steady.get(id))
                                                        * random.nextDouble(0.9, 1.1))));
                // A node at the edge of the dead band may cross it once.
                copied += cluster.converge().copied * (round < 50 ? 0 : 1);
            }
            assertThat(copied).isZero();
        }
    }

    @Test
    void replicasAreRebuiltOnlyOnceTheNodeIsDeadAlsoWithoutBalancing() {
        PlannedCluster cluster = cluster(5);
        cluster.set(2, Liveness.DOWN, Hosting.ALLOWED);
        assertThat(cluster.converge().copied).isZero();
        cluster.balance = false;
        cluster.set(2, Liveness.DEAD, Hosting.ALLOWED);
        assertThat(cluster.converge().copied).isEqualTo(12);
        cluster.set(2, Liveness.UP, Hosting.ALLOWED);
        assertThat(cluster.converge().on(2)).isEmpty();
    }

    @Test
    void movesToANodeThatIsDownAreCancelled() {
        PlannedCluster cluster = cluster(3).growTo(4, 1);
        cluster.plan().forEach(cluster::apply);
        cluster.set(4, Liveness.DOWN, Hosting.ALLOWED);
        assertThat(cluster.converge().copied).isZero();
        assertThat(cluster.groups())
                .allMatch(group -> !group.moving() && group.replicas().equals(List.of(1, 2, 3)));
    }

    @Test
    void leavingNodeKeepsItsReplicasWhileNoOtherHasRoom() {
        PlannedCluster cluster = cluster(3);
        cluster.intent().ids().forEach(id -> cluster.loads.put(id, new Load(GIB, 0)));
        cluster.set(1, Liveness.UP, Hosting.FORBIDDEN);
        cluster.nodes.put(
                4, new Node(4, "", Liveness.UP, Hosting.ALLOWED, GIB - 1, false, Set.of()));
        assertThat(cluster.converge().on(1)).hasSize(8);
    }

    @Test
    void drainedNodeLeadsNothingAndPinsWin() {
        PlannedCluster cluster = cluster(3);
        cluster.nodes.put(1, new Node(1, "", Liveness.UP, Hosting.ALLOWED, 0, true, Set.of(8)));
        cluster.nodes.put(
                2,
                new Node(2, "", Liveness.UP, Hosting.ALLOWED, 0, false, Set.of(1, 2, 3, 4, 5, 6)));
        assertThat(cluster.converge().groups())
                .extracting(DataGroup::leader)
                .containsExactly(2, 2, 2, 2, 2, 2, 3, 3);
    }

    @Test
    void groupWhoseOnlyReplicaIsGoneIsNeverRecreated() {
        PlannedCluster cluster = cluster(4);
        cluster.apply(new DataGroupCommand.RequestFactor(1));
        List<DataGroup> single =
                cluster.converge().on(4).stream().filter(group -> group.factor() == 1).toList();
        cluster.set(4, Liveness.DEAD, Hosting.ALLOWED);
        assertThat(cluster.converge().on(4))
                .hasSize(2)
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("leader")
                .isEqualTo(single);
        cluster.nodes.remove(4);
        assertThat(cluster.converge().on(4))
                .hasSize(2)
                .allMatch(group -> group.state() == DataGroup.State.LOST);
        assertThat(cluster.intent().choose(1, NodePool.GENERAL, 20, _ -> 0, 0))
                .doesNotContain(single.getFirst().id());
    }

    @Test
    void groupWithoutAQuorumIsNotChosenUntilItIsBack() {
        PlannedCluster cluster = cluster(3);
        cluster.apply(new DataGroupCommand.RequestFactor(1));
        cluster.converge();
        for (Liveness liveness : List.of(Liveness.DOWN, Liveness.SUSPECT, Liveness.UP)) {
            cluster.set(3, liveness, Hosting.ALLOWED);
            DataGroups intent = cluster.converge().intent();
            assertThat(intent.choose(1, NodePool.GENERAL, 12, _ -> 0, 0))
                    .filteredOn(id -> intent.hostsOf(id).contains(3))
                    .hasSize(liveness == Liveness.UP ? 4 : 0);
        }
    }

    @Test
    void movesToANodeThatRunsLowOnDiskAreCancelled() {
        PlannedCluster cluster = cluster(3).growTo(4, 1);
        cluster.plan().forEach(cluster::apply);
        cluster.nodes.put(4, new Node(4, "", Liveness.UP, Hosting.ALLOWED, -1, false, Set.of()));
        assertThat(cluster.converge().copied).isZero();
    }

    @Test
    void repairDoesNotWaitForATargetThatIsDownAndLeaving() {
        PlannedCluster cluster = new PlannedCluster(1, 1).growTo(4, 1);
        cluster.apply(new DataGroupCommand.Adopt(1, 1, List.of(1, 2), 1));
        cluster.apply(new DataGroupCommand.Assign(1, 2, List.of(1, 2, 3), 1));
        cluster.apply(new DataGroupCommand.CaughtUp(1, 3, 3));
        cluster.set(3, Liveness.DOWN, Hosting.FORBIDDEN);
        assertThat(cluster.plan()).contains(new DataGroupCommand.Assign(1, 3, List.of(1, 2, 4), 1));
    }

    /// Prints the planning times. A real cluster has at most 9,999 data groups, so this one bypasses
    /// the state machine.
    @Test
    @LongTest
    void thousandNodesConverge() {
        Random random = new Random(1);
        List<Node> nodes =
                IntStream.range(0, 1_000)
                        .mapToObj(id -> PlannedCluster.node(id, "zone " + id % 3))
                        .toList();
        SortedMap<Integer, DataGroup> groups = new TreeMap<>();
        Map<Integer, Load> loads = new HashMap<>();
        for (int id = 1; id <= 33_334; id++) {
            // The last hundred nodes have just joined.
            List<Integer> replicas =
                    IntStream.range(0, 3).mapToObj(zone -> 3 * random.nextInt(300) + zone).toList();
            groups.put(id, DataGroup.settled(id, 3, replicas, replicas.get(id % 3)));
            loads.put(id, new Load(random.nextLong(10 * GIB), random.nextInt(1 << 20)));
        }
        List<Long> timesMs = new ArrayList<>();
        List<DataGroupCommand> commands;
        do {
            DataGroups intent =
                    new DataGroups(groups, 8, groups.size(), 1, Set.of(), Map.of(), false);
            long start = System.nanoTime();
            commands =
                    PlacementPlanner.plan(
                            new PlanInput(
                                    intent,
                                    nodes,
                                    loads,
                                    1,
                                    5,
                                    PlannedCluster.MAX_MOVES,
                                    true,
                                    true));
            timesMs.add((System.nanoTime() - start) / 1_000_000);
            for (DataGroupCommand command : commands) {
                DataGroupCommand.Assign assign = (DataGroupCommand.Assign) command;
                groups.put(
                        assign.group(),
                        DataGroup.settled(assign.group(), 3, assign.replicas(), assign.leader()));
            }
            assertThat(timesMs).hasSizeLessThan(100);
        } while (!commands.isEmpty());
        System.out.println("Milliseconds per plan: " + timesMs);
        Map<Integer, Long> counts =
                groups.values().stream()
                        .flatMap(group -> group.replicas().stream())
                        .collect(Collectors.groupingBy(node -> node, Collectors.counting()));
        assertThat(counts.values()).hasSize(1_000).allMatch(count -> count >= 99 && count <= 102);
    }

    @Test
    void stalledCopiesLeaveTheirSlotsToOtherGroups() {
        PlannedCluster cluster = cluster(3).growTo(4, 1);
        cluster.set(3, Liveness.DEAD, Hosting.ALLOWED);
        cluster.plan().forEach(cluster::apply);
        Set<Integer> copying =
                cluster.on(4).stream()
                        .filter(DataGroup::isActive)
                        .map(DataGroup::id)
                        .collect(Collectors.toSet());
        assertThat(copying).hasSize(PlannedCluster.MAX_MOVES);
        cluster.nodes.put(
                4,
                new Node(
                        4,
                        cluster.nodes.get(4).zone(),
                        Liveness.UP,
                        Hosting.ALLOWED,
                        Long.MAX_VALUE,
                        false,
                        Set.of(),
                        Set.of(),
                        Set.of(),
                        copying,
                        NodeRoles.ALL));
        cluster.plan().forEach(cluster::apply);
        assertThat(cluster.on(4)).filteredOn(DataGroup::isActive).hasSize(8);
    }
}
