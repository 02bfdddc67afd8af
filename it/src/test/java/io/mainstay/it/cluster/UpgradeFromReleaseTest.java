package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.CliRunner;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.network.TestHost;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Rolls three nodes from the last release to this commit, with load on AMQP, Kafka, ZooKeeper, the
/// registry and sagas. One node is rolled back on the way. The load continues after `finalize`.
///
/// Builds the release from the history, unless `-Dmainstay.released` names its `.build/program`.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class UpgradeFromReleaseTest {

    private static final String RELEASE_0_2_0 = "ee71b888";
    private static final int MESSAGES_PER_SECOND = 50;

    @TempDir Path directory;

    @Test
    void loadedClusterIsUpgradedWithoutLoss() throws Exception {
        String program = System.getProperty("mainstay.released", "");
        String released =
                program.isEmpty()
                        ? EarlierBuild.classpath(directory, RELEASE_0_2_0)
                        : program + "/lib/*";
        String present = JavaProcess.sameClasspath();
        List<TestHost> hosts = List.of(TestHost.local(), TestHost.local(), TestHost.local());
        try (ThreeNodeCluster cluster =
                new ThreeNodeCluster(released, directory, hosts, "cluster.replicas=true")) {
            List<NodeProcess> nodes = cluster.nodes();
            try (RollingDeploymentLoad registry = new RollingDeploymentLoad("SHOP", nodes);
                    CheckedQueue queue =
                            new CheckedQueue(
                                    "orders",
                                    nodes.get(0).amqpPort(),
                                    nodes.get(1).amqpPort(),
                                    MESSAGES_PER_SECOND);
                    Workload kafka = new KafkaWorkload(nodes);
                    Workload zooKeeper = new ZooKeeperWorkload(nodes);
                    Workload sagas = new SagaWorkload(nodes)) {
                List<Workload> workloads = List.of(kafka, zooKeeper, sagas);
                workloads.forEach(Workload::start);
                workloads.forEach(Workload::awaitProgress);

                restart(cluster, queue, workloads, 2, present);
                assertThat(finalizeAt(nodes.getLast()).err()).contains("Upgrade these nodes first");
                restart(cluster, queue, workloads, 2, released);
                for (int node = 0; node < nodes.size(); node++) {
                    restart(cluster, queue, workloads, node, present);
                }
                CliRunner.Result finalized = finalizeAt(nodes.getFirst());
                assertThat(finalized.exitCode()).as(finalized.toString()).isZero();
                assertThat(TestHttp.get(nodes.getFirst().httpUrl() + "/api/v1/cluster").body())
                        .containsPattern("\"format\"\\s*:\\s*" + FormatLevel.NEWEST);
                workloads.forEach(Workload::awaitProgress);
                // This node replays entries of both format levels.
                restart(cluster, queue, workloads, 0, present);

                for (Workload workload : workloads) {
                    workload.stop();
                    workload.verify();
                }
                RollingUpgradeTest.awaitRegisteredOnAll(nodes, registry.registered());
                assertThat(registry.violations()).isEmpty();
                queue.stopAndDrain();
                assertThat(queue.violations).isEmpty();
            }
            nodes.getLast().terminate();
            assertThatThrownBy(() -> nodes.getLast().restart(released))
                    .hasMessageFindingMatch("later release|start the release that wrote it");
        }
    }

    private static void restart(
            ThreeNodeCluster cluster,
            CheckedQueue queue,
            List<Workload> workloads,
            int node,
            String classpath)
            throws Exception {
        RollingUpgradeTest.replace(cluster, queue, cluster.nodes().get(node), classpath);
        cluster.awaitHealth();
        workloads.forEach(Workload::awaitProgress);
    }

    private CliRunner.Result finalizeAt(NodeProcess node) throws Exception {
        return new CliRunner(directory)
                .run(Map.of("MAINSTAY_SERVER", node.httpUrl()), "cluster", "finalize");
    }
}
