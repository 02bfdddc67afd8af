package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The replicas of a node that stays down are rebuilt, and it returns with stale ones.
@LongTest
@Tag("cluster-members")
class ReplicaRebuildTest {
    @Test
    void nodeWithStaleReplicasStartsAndGetsItsShareAgain(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path home) throws Exception {
        try (TestCluster<NodeProcess> cluster =
                TestCluster.processes(home, 4, "cluster.rebuild-after-ms=5000")) {
            awaitReplicas(cluster, 2, 12);
            cluster.awaitHealth();
            cluster.stop(2);
            awaitReplicas(cluster, 2, 0);
            assertThat(cluster.voters("1")).containsExactly(1, 3, 4);
            Conditions.await(
                    "the vote in meta to move",
                    Duration.ofMinutes(1),
                    () -> cluster.voters("meta").equals(List.of(1, 3, 4)));
            cluster.node(2).restart();
            awaitReplicas(cluster, 2, 12);
            cluster.awaitBalanced();
        }
    }

    /// Waits until 16 data groups have three voters each, and `count` of them include the node.
    private static void awaitReplicas(TestCluster<?> cluster, int node, int count) {
        cluster.awaitStatus(
                count + " replicas on node " + node,
                status -> {
                    List<List<Integer>> voters =
                            CliJson.list(status, "groups").stream()
                                    .filter(
                                            group ->
                                                    String.valueOf(CliJson.member(group, "name"))
                                                            .matches("\\d+"))
                                    .map(group -> TestCluster.ids(group, "voters"))
                                    .toList();
                    return voters.size() == 16
                            && voters.stream().allMatch(ids -> ids.size() == 3)
                            && voters.stream().filter(ids -> ids.contains(node)).count() == count;
                });
    }
}
