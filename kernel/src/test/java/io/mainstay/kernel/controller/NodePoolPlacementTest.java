package io.mainstay.kernel.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.controller.PlanInput.Liveness;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;

class NodePoolPlacementTest {
    private static final NodePool TOPICS = new NodePool(NodeRole.TOPICS, "default");
    private static final NodePool QUEUES = new NodePool(NodeRole.QUEUES, "default");

    private final PlannedCluster cluster = new PlannedCluster(8, 1);

    private void addThree(String roles, String namespace) {
        for (int i = 0; i < 3; i++) {
            cluster.set(cluster.nodes.size() + 1, Liveness.UP, roles, namespace);
        }
        cluster.converge();
    }

    private List<Integer> nodesForNew(NodePool wanted) {
        return cluster.intent().choose(3, wanted, 50, _ -> 0, 0).stream()
                .flatMap(id -> cluster.intent().hostsOf(id).stream())
                .distinct()
                .sorted()
                .toList();
    }

    @Test
    void newDataGoesToTheNodesOfItsRoleAndNamespace() {
        addThree("services", "");
        addThree("gateway", "");
        assertThat(nodesForNew(TOPICS)).containsExactly(1, 2, 3);
        addThree("topics", "");
        assertThat(nodesForNew(QUEUES)).containsExactly(7, 8, 9);
        addThree("queues", "");
        addThree("topics", "team");
        assertThat(nodesForNew(TOPICS)).containsExactly(7, 8, 9);
        assertThat(nodesForNew(QUEUES)).containsExactly(10, 11, 12);
        assertThat(nodesForNew(new NodePool(NodeRole.QUEUES, "team"))).containsExactly(10, 11, 12);
        assertThat(nodesForNew(new NodePool(NodeRole.TOPICS, "team"))).containsExactly(13, 14, 15);
        assertThat(IntStream.rangeClosed(1, 6)).allMatch(node -> cluster.on(node).isEmpty());
    }

    @Test
    void anotherPoolSubstitutesForARemovedNodeButNotForADeadOne() {
        addThree("services", "");
        addThree("topics queues", "");
        assertThat(cluster.intent().pools()).isEmpty();
        cluster.set(6, Liveness.DEAD, "topics queues", "");
        assertThat(cluster.converge().copied).isZero();
        cluster.nodes.remove(6);
        assertThat(cluster.converge().groups())
                .allMatch(group -> group.replicas().size() == 3 && group.leader() > 3);
        cluster.set(7, Liveness.UP, "topics queues", "");
        cluster.converge();
        assertThat(nodesForNew(TOPICS)).containsExactly(4, 5, 7);
    }

    @Test
    void randomRolesConvergeOnTheNearestNodes() {
        List<String> roles =
                List.of(
                        "topics",
                        "queues",
                        "queues topics",
                        "services",
                        "gateway",
                        "services topics");
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            PlannedCluster planned = new PlannedCluster(8, seed);
            planned.apply(new DataGroupCommand.RequestFactor(seed % 2 == 0 ? 1 : 5));
            for (int size = 5; size <= 13; size += 4) {
                for (int node = 1; node <= size; node++) {
                    int kind = random.nextInt(roles.size());
                    planned.set(
                            node,
                            Liveness.UP,
                            roles.get(kind),
                            kind < 3 && random.nextInt(3) == 0 ? "team" : "");
                }
                planned.groups()
                        .forEach(
                                group ->
                                        planned.loads.put(
                                                group.id(),
                                                new PlanInput.Load(random.nextLong(8L << 30), 0)));
                for (DataGroup group : planned.converge().groups()) {
                    Function<Integer, Integer> distance =
                            node ->
                                    planned.nodes
                                            .get(node)
                                            .roles()
                                            .distanceTo(planned.intent().poolOf(group.id()));
                    assertThat(group.replicas().stream().map(distance).sorted().toList())
                            .as("seed %d: %s", seed, group)
                            .isEqualTo(
                                    planned.nodes.keySet().stream()
                                            .map(distance)
                                            .sorted()
                                            .limit(group.factor())
                                            .toList());
                }
            }
        }
    }
}
