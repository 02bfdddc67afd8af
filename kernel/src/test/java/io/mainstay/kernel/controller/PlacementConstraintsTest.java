package io.mainstay.kernel.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.controller.AssignedGroupSelector.Selection;
import io.mainstay.kernel.controller.PlanInput.Hosting;
import io.mainstay.kernel.controller.PlanInput.Liveness;
import io.mainstay.kernel.controller.PlanInput.Load;
import io.mainstay.kernel.controller.PlanInput.Node;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.GroupConstraints;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRoles;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;

/// The planner with replica assignments, missing listeners, failed replicas and unequal sizes.
class PlacementConstraintsTest {
    private static final long GIB = 1L << 30;

    private static PlannedCluster cluster(int size) {
        return new PlannedCluster(8, 1).growTo(size, 1).converge();
    }

    private static void pin(PlannedCluster cluster, int group, Integer... nodes) {
        cluster.constraints = new GroupConstraints(Map.of(group, List.of(nodes)), Map.of());
    }

    private static void set(
            PlannedCluster cluster,
            int id,
            long freeBytes,
            Set<Integer> failed,
            String... listeners) {
        cluster.nodes.put(
                id,
                new Node(
                        id,
                        cluster.nodes.get(id).zone(),
                        Liveness.UP,
                        Hosting.ALLOWED,
                        freeBytes,
                        false,
                        Set.of(),
                        failed,
                        Set.of(listeners),
                        Set.of(),
                        NodeRoles.ALL));
    }

    @Test
    void pinYieldsOnlyToARepair() {
        PlannedCluster cluster = cluster(6);
        pin(cluster, 1, 6, 4, 5);
        assertThat(cluster.converge().growTo(12, 3).converge().intent().hostsOf(1))
                .containsOnly(4, 5, 6);
        cluster.set(6, Liveness.DEAD, Hosting.ALLOWED);
        assertThat(cluster.converge().intent().hostsOf(1)).hasSize(3).doesNotContain(6);
        assertThat(cluster.intent().find(1).leader()).isEqualTo(4);
        cluster.set(6, Liveness.UP, Hosting.ALLOWED);
        assertThat(cluster.converge().intent().find(1).leader()).isEqualTo(6);
    }

    @Test
    void pinToTheSourcesCancelsAMove() {
        PlannedCluster cluster = cluster(3).growTo(6, 1);
        cluster.balance = false;
        pin(cluster, 1, 4, 5, 3);
        cluster.plan().forEach(cluster::apply);
        assertThat(cluster.intent().find(1).catchingUp()).containsOnly(4, 5);
        pin(cluster, 1, 1, 2, 3);
        assertThat(cluster.converge().copied).isZero();
    }

    @Test
    void randomConstraintsAreMet() {
        for (int seed = 0; seed < (Boolean.getBoolean("mainstay.long") ? 500 : 20); seed++) {
            Random random = new Random(seed * 7_919L);
            PlannedCluster cluster = new PlannedCluster(8, seed).growTo(7, 1 + seed % 4);
            cluster.apply(new DataGroupCommand.RequestFactor(1));
            cluster.converge();
            List<Integer> nodes = new ArrayList<>(cluster.nodes.keySet());
            nodes.forEach(
                    id ->
                            set(
                                    cluster,
                                    id,
                                    Long.MAX_VALUE,
                                    Set.of(),
                                    id <= 3 ? "kafka-tls" : "http"));
            Map<Integer, List<Integer>> pins = new HashMap<>();
            Map<Integer, String> listeners = new HashMap<>();
            for (int round = 0; round < 30; round++) {
                DataGroup group =
                        cluster.intent().find(1 + random.nextInt(cluster.groups().size()));
                Collections.shuffle(nodes, random);
                if (group.id() % 2 == 0) {
                    pins.put(
                            group.id(),
                            List.copyOf(nodes.subList(0, 1 + random.nextInt(group.factor()))));
                } else {
                    listeners.put(group.id(), "kafka");
                }
                cluster.loads.put(group.id(), new Load(random.nextLong(10 * GIB), 0));
                cluster.constraints = new GroupConstraints(pins, listeners);
                cluster.step();
            }
            DataGroups intent = cluster.converge().intent();
            assertThat(cluster.groups())
                    .allMatch(group -> group.replicas().size() == group.factor());
            assertThat(listeners.keySet()).allMatch(id -> intent.find(id).leader() <= 3);
            pins.forEach(
                    (id, pin) -> {
                        assertThat(intent.hostsOf(id)).containsAll(pin);
                        assertThat(intent.find(id).leader()).isEqualTo(pin.getFirst());
                    });
        }
    }

    @Test
    void reservedGroupsAreSharedReusedAndBounded() {
        PlannedCluster cluster = cluster(3);
        Function<Integer, Selection> select =
                node ->
                        new AssignedGroupSelector(cluster.input(), 1, List.of(node))
                                .select(Set.of());
        assertThat(select.apply(2)).isEqualTo(new AssignedGroupSelector.New(List.of(2)));
        Map<Integer, List<Integer>> pins = new HashMap<>();
        for (int id = 9; id < 9 + 96; id++) {
            cluster.apply(new DataGroupCommand.CreateReserved(id, 1, List.of(2), 2));
            pins.put(id, List.of(2));
        }
        assertThat(cluster.converge().copied).isZero();
        assertThat(cluster.intent().withFactor(1)).isEmpty();
        assertThat(select.apply(3)).isEqualTo(new AssignedGroupSelector.Existing(9));
        cluster.constraints = new GroupConstraints(pins, Map.of());
        assertThat(select.apply(2)).isEqualTo(new AssignedGroupSelector.Existing(9));
        assertThat(select.apply(3)).isEqualTo(new AssignedGroupSelector.LimitReached(96));
    }

    @Test
    void assignmentUsesAnExistingGroupWhileANodeIsDown() {
        PlannedCluster cluster = cluster(3);
        cluster.set(3, Liveness.SUSPECT, Hosting.ALLOWED);
        assertThat(new AssignedGroupSelector(cluster.input(), 3, List.of(2, 1)).select(Set.of()))
                .isInstanceOf(AssignedGroupSelector.Existing.class);
    }

    @Test
    void moveToAReplicaThatStaysFencedIsCancelledAndRetriedLater() {
        PlannedCluster cluster = cluster(3).growTo(4, 1);
        pin(cluster, 1, 4, 1, 2);
        cluster.plan().forEach(cluster::apply);
        FailedReplicaTracker tracker = new FailedReplicaTracker(Duration.ofNanos(30));
        for (int now : List.of(0, 29, 30, 330, 331)) {
            tracker.observe(cluster.intent(), (node, group) -> node == 4 && group == 1, now);
            set(cluster, 4, Long.MAX_VALUE, tracker.failedGroups(4));
            cluster.plan().forEach(cluster::apply);
            assertThat(cluster.intent().find(1).replicas().contains(4))
                    .as("at %d", now)
                    .isEqualTo(now < 30 || now > 330);
            if (now >= 30) {
                cluster.converge();
            }
        }
    }

    @Test
    void stuckMoveDoesNotSuspendBalancing() {
        PlannedCluster cluster = cluster(9);
        cluster.apply(new DataGroupCommand.CreateReserved(100, 1, List.of(8), 8));
        cluster.converge().apply(new DataGroupCommand.Assign(100, 1, List.of(9), 9));
        cluster.on(1).forEach(group -> cluster.loads.put(group.id(), new Load(10 * GIB, 0)));
        long before = cluster.usage(1, Load::bytes);
        cluster.plan().forEach(cluster::apply);
        assertThat(cluster.intent().find(100).moving()).isTrue();
        assertThat(cluster.usage(1, Load::bytes)).isLessThan(before);
    }

    @Test
    void smallDiskShedsReplicasAndDoesNotGetThemBack() {
        PlannedCluster cluster = cluster(5);
        cluster.intent().ids().forEach(id -> cluster.loads.put(id, new Load(10 * GIB, 0)));
        for (int round = 0; round < 100; round++) {
            long stored =
                    cluster.groups().stream().filter(group -> group.hosts().contains(1)).count();
            set(cluster, 1, (121 - 10 * stored) * GIB, Set.of());
            cluster.step();
        }
        assertThat(cluster.on(1)).hasSize(10);
        assertThat(cluster.plan()).isEmpty();
    }

    @Test
    void largeGroupsAreAvoidedAndFullOnesAddGroups() {
        PlannedCluster cluster = cluster(3);
        cluster.loads.put(1, new Load(4 * GIB, 0));
        assertThat(cluster.converge().groups()).hasSize(8);
        assertThat(cluster.intent().choose(3, NodePool.GENERAL, 24, _ -> 0, 0)).doesNotContain(1);
        cluster.loads.put(2, new Load(40 * GIB, 0));
        assertThat(cluster.converge().intent().choose(3, NodePool.GENERAL, 24, _ -> 0, 0))
                .containsOnly(1, 3, 4, 5, 6, 7, 8, 9);
    }
}
