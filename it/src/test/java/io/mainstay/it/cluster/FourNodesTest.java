package io.mainstay.it.cluster;

import static io.mainstay.it.cluster.TestCluster.perNode;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Moves replicas and leaders among four nodes on the operator's request. Clients publish and
/// consume throughout. [MoveFaultsTest] adds kills.
@LongTest
@ExtendWith(ClusterPermit.class)
@Tag("cluster-members")
class FourNodesTest {
    private static final int PER_SECOND = 100;

    @TempDir Path directory;

    private static CheckedQueue queue(TestCluster<?> cluster) throws Exception {
        return new CheckedQueue(
                "orders", cluster.node(1).amqpPort(), cluster.node(3).amqpPort(), PER_SECOND);
    }

    /// Returns the first dry run that lists n1 and n4. It omits a node that does not respond in time.
    private static String awaitNodeTable(TestCluster<?> cluster) {
        return Conditions.awaitValue(
                "responses of n1 and n4",
                Workload.DEADLINE,
                () -> {
                    String table = cluster.cli("move-replicas --dry-run");
                    return table.contains("n1 ") && table.contains("n4 ") ? table : null;
                });
    }

    @Test
    void otherNodesReplaceOne() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.processes(directory, 4);
                CheckedQueue queue = queue(cluster)) {
            assertThat(cluster.cli("replace n2 --dry-run"))
                    .contains("The other nodes take its place");
            cluster.cli("replace n2 --yes");
            assertThat(CliJson.list(cluster.awaitBalanced(), "nodes")).hasSize(3);
            assertThat(cluster.node(2).process().isAlive()).isFalse();

            assertThat(cluster.cli("rebalance --seconds 1 --dry-run"))
                    .containsAnyOf("NEW LEADER", "already balanced");
            cluster.cli("rebalance --seconds 1");
            cluster.cli("drain n1");
            assertThat(perNode(cluster.awaitBalanced(), "leads").getFirst()).isZero();
            queue.stopAndDrain();
            assertThat(queue.violations).isEmpty();
        }
    }

    @Test
    void emptiedNodeServesClientsAndGetsReplicasBack() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.processes(directory, 4)) {
            try (CheckedQueue queue = queue(cluster);
                    Admin admin =
                            Admin.create(
                                    Map.of(
                                            "bootstrap.servers",
                                            "127.0.0.1:" + cluster.node(1).kafkaPort()))) {
                cluster.cliOnceTargetResponds("move-replicas n1 --to n4 --yes");
                assertThat(awaitNodeTable(cluster))
                        .containsPattern("n1 +no ")
                        .containsPattern("n4 +yes ");
                assertThat(admin.describeCluster().nodes().get()).hasSize(4);
                assertThat(TestHttp.get(cluster.node(1).httpUrl() + "/api/v1/jobs").status())
                        .isEqualTo(200);

                cluster.cliOnceTargetResponds("move-replicas n4 --to n1 --yes");
                queue.stopAndDrain();
                assertThat(queue.violations).isEmpty();
            }
            // A restart neither loses the new replicas nor brings the removed ones back.
            for (NodeProcess node : List.of(cluster.node(1), cluster.node(4))) {
                assertThat(node.process().log()).containsOnlyOnce("Starting Mainstay");
                assertThat(node.terminate()).isTrue();
                node.restart();
            }
            assertThat(awaitNodeTable(cluster))
                    .containsPattern("n1 +yes ")
                    .containsPattern("n4 +no ");
        }
    }

    @Test
    void manualBalancingAndCancelledMove() throws Exception {
        try (var cluster =
                TestCluster.embedded(
                        directory,
                        3,
                        "cluster.auto-balance=false",
                        "cluster.copy-bytes-per-second=8MiB")) {
            cluster.awaitBalanced();
            try (QueueBacklog backlog = new QueueBacklog(cluster.node(3).amqpPort())) {
                cluster.join();
                Conditions.await(
                        "a planned move",
                        Workload.DEADLINE,
                        () -> cluster.cli("move-replicas --dry-run").contains("uneven"));
                cluster.cli("move-replicas --yes");
                assertThat(perNode(cluster.status(), "bytes").getLast())
                        .isGreaterThan(QueueBacklog.TOTAL_BYTES / 4);

                var waiting =
                        CompletableFuture.supplyAsync(
                                () -> cluster.tryCli("move-replicas n1 --yes"),
                                Thread.ofPlatform()::start);
                cluster.awaitStatus("a move", status -> !CliJson.list(status, "moves").isEmpty());
                assertThat(cluster.cli("status"))
                        .contains("mainstay cluster move-replicas n1 --undo");
                cluster.cli("move-replicas n1 --undo");
                assertThat(waiting.get().err()).contains("n1 keeps its replicas");
                backlog.consumeAll();
            }
        }
    }
}
