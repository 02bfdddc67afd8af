package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.CliRunner;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.network.TestHost;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Upgrades three nodes to a later release while services register and send heartbeats and messages
/// flow through a queue. One node is rolled back, which is allowed until the upgrade is finalized.
@LongTest
@Tag("upgrade-rolling")
class RollingUpgradeTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int PER_SECOND = 100;

    @TempDir Path directory;

    private CliRunner.Result runCli(NodeProcess node, String... command) throws Exception {
        return new CliRunner(directory).run(Map.of("MAINSTAY_SERVER", node.httpUrl()), command);
    }

    /// Moves the applications to another node first, as an operator would.
    static void replace(
            TestCluster<NodeProcess> cluster,
            CheckedQueue queue,
            NodeProcess node,
            String classpath)
            throws Exception {
        List<NodeProcess> nodes = cluster.nodes();
        NodeProcess next = nodes.get((nodes.indexOf(node) + 1) % nodes.size());
        queue.moveAwayFrom(node.amqpPort(), next.amqpPort());
        assertThat(node.terminate()).isTrue();
        node.restart(classpath);
        cluster.awaitVoters();
    }

    @Test
    void toTheNextRelease() throws Exception {
        roll(
                JavaProcess.sameClasspath(),
                NextRelease.classpath(directory),
                nodes ->
                        assertThat(
                                        TestHttp.get(nodes.getFirst().httpUrl() + "/api/v1/cluster")
                                                .body())
                                .containsPattern("\"format\"\\s*:\\s*" + (FormatLevel.NEWEST + 1)));
    }

    private interface FinalCheck {
        void at(List<NodeProcess> nodes) throws Exception;
    }

    private void roll(String earlier, String later, FinalCheck last) throws Exception {
        try (TestCluster<NodeProcess> cluster =
                TestCluster.threeVoters(
                        earlier,
                        directory,
                        List.of(TestHost.local(), TestHost.local(), TestHost.local()),
                        "cluster.replicas=true")) {
            List<NodeProcess> nodes = cluster.nodes();
            try (RollingDeploymentLoad load = new RollingDeploymentLoad("SHOP", nodes);
                    CheckedQueue queue =
                            new CheckedQueue(
                                    "orders",
                                    nodes.get(0).amqpPort(),
                                    nodes.get(1).amqpPort(),
                                    PER_SECOND)) {
                replace(cluster, queue, nodes.getLast(), later);
                assertThat(runCli(nodes.getLast(), "cluster", "finalize").err())
                        .contains("Upgrade these nodes first");
                replace(cluster, queue, nodes.getLast(), earlier);
                for (NodeProcess node : nodes) {
                    replace(cluster, queue, node, later);
                }
                CliRunner.Result ended = runCli(nodes.getFirst(), "cluster", "finalize");
                assertThat(ended.exitCode()).as(ended.toString()).isZero();
                awaitRegisteredOnAll(nodes, load.registered());
                assertThat(load.violations()).isEmpty();
                queue.stopAndDrain();
                assertThat(queue.violations).isEmpty();
            }
            last.at(nodes);
        }
    }

    static void awaitRegisteredOnAll(List<NodeProcess> nodes, List<String> registered) {
        assertThat(registered).hasSizeGreaterThan(5);
        for (NodeProcess node : nodes) {
            Conditions.await(
                    "all of " + registered,
                    TIMEOUT,
                    () -> {
                        String all = TestHttp.get(node.eurekaUrl() + "apps/").body();
                        return registered.stream().allMatch(id -> all.contains("\"" + id + "\""));
                    });
        }
    }
}
