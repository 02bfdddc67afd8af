package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.DataGroupsMachine;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

class PlacementServiceTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir Path directory;

    private static PlacementService placement(NodeCore node) {
        return node.services().get(PlacementService.class);
    }

    private static DataGroups intent(NodeCore node) {
        return node.services().get(DataGroupsMachine.class).view();
    }

    @Test
    void singleNodeCreatesGroupsOnDemandAndKeepsThem() throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory, Map.of())) {
            NodeCore node = cluster.start("one");
            assertThat(node.groups().hosted(GroupKind.DATA)).hasSize(8);
            assertThat(placement(node).ensureGroups(1, NodePool.GENERAL).get()).isEqualTo(1);
            node.close();

            NodeCore again = cluster.restart("one", Map.of("cluster.min-replication-factor", "2"));
            assertThat(again.groups().hosted(GroupKind.DATA))
                    .hasSize(12)
                    .allMatch(group -> group.status().role() == RaftGroup.Role.LEADER);
            assertThat(placement(again).ensureGroups(1, NodePool.GENERAL).get()).isEqualTo(3);
            await().atMost(TIMEOUT).until(() -> intent(again).effectiveFactor(1) == 3);
        }
    }

    @Test
    @LongTest
    void balancesOnRequestAndStartsWhileGroupsAreUnavailable() throws Exception {
        try (InProcessCluster cluster =
                new InProcessCluster(directory, Map.of("cluster.auto-balance", "false"))) {
            NodeCore one = cluster.start("n1");
            assertThat(placement(one).ensureGroups(1, NodePool.GENERAL).get()).isEqualTo(1);
            assertThat(placement(one).ensureGroups(5, NodePool.GENERAL).get()).isEqualTo(5);
            for (int id = 2; id <= 5; id++) {
                cluster.join("n" + id, one);
                await().atMost(TIMEOUT).until(placement(one)::isBalanced);
            }
            assertThat(intent(one).withFactor(5))
                    .hasSize(10)
                    .allMatch(group -> group.replicas().size() == 5);
            assertThat(GroupKind.DATA.ids(8))
                    .allMatch(id -> intent(one).hostsOf(id).equals(List.of(1, 2, 3)));

            assertThat(placement(one).rebalance().get()).isTrue();
            await().atMost(TIMEOUT).until(() -> !intent(one).rebalancing());
            assertThat(GroupKind.DATA.ids(8)).anyMatch(id -> intent(one).hostsOf(id).contains(5));

            List<Integer> hosts = intent(one).hostsOf(1);
            hosts.parallelStream().forEach(id -> cluster.all().get("n" + id).close());
            NodeCore again = cluster.restart("n" + hosts.getFirst(), Map.of());
            await().atMost(TIMEOUT).until(again::isReady);
            assertThat(again.groups().group(1).hasLiveLeader()).isFalse();
        }
    }
}
