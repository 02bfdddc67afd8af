package io.mainstay.it.cluster;

import static io.mainstay.it.cluster.RegistryShardProbe.TIMEOUT;
import static io.mainstay.it.cluster.RegistryShardProbe.awaitSpread;
import static io.mainstay.it.cluster.RegistryShardProbe.count;
import static io.mainstay.it.cluster.RegistryShardProbe.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.CliRunner;
import io.mainstay.it.EurekaTestClient;
import io.mainstay.it.upgrade.Release;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/// Takes one registry from the latest release through a rolling upgrade, a backup and the loss of three of four nodes.
@Timeout(900)
@LongTest
@Tag("registry-shards")
class RegistryShardLifecycleTest {
    private static final int SERVICES = 40;

    @TempDir Path directory;

    @Test
    void shardsSurviveAnUpgradeARestoreAndARecovery() throws Exception {
        String release = Release.latest().classpath();
        try (var cluster =
                new TestCluster<>(
                        directory,
                        4,
                        (home, settings) ->
                                NodeProcess.start(
                                        JavaProcess.sameJava(),
                                        List.of(NodeProcess.C1_ONLY_FLAG),
                                        release,
                                        home,
                                        settings),
                        "groups.data=2",
                        "registry.probe.enabled=false")) {
            cluster.awaitBalanced();
            for (int i = 0; i < SERVICES; i++) {
                assertThat(eureka(cluster, i).register("S" + i, "i" + i, 3_600)).isEqualTo(204);
            }
            upgradeUnderLoad(cluster);
            Conditions.await(
                    "the client's cancellation",
                    TIMEOUT,
                    () -> count(cluster.node(4), "") == SERVICES);
            run("backup", "registry.backup", "--server", cluster.node(4).httpUrl());
            protectsTheInstancesOfAllShardsTogether(cluster);
            cluster.nodes().forEach(NodeProcess::kill);
        }
        assertThat(run("restore", "registry.backup", "--data", "restored/data"))
                .contains(SERVICES + " instances");
        try (NodeProcess node = NodeProcess.start(directory.resolve("restored"))) {
            assertThat(count(node, "")).isEqualTo(SERVICES);
        }
        assertThat(
                        run(
                                "cluster",
                                "recover",
                                "--data",
                                "merged/data",
                                "--from",
                                "n1/data",
                                "--from",
                                "n2/data"))
                .doesNotContain("slots");
        restartsLostSlotsEmpty();
    }

    private static EurekaTestClient eureka(TestCluster<?> cluster, int number) {
        return new EurekaTestClient(cluster.node(1 + number % 4).eurekaUrl());
    }

    private static void upgradeUnderLoad(TestCluster<NodeProcess> cluster) throws Exception {
        Set<String> expected = new HashSet<>(Set.of("netflix-1"));
        IntStream.range(0, SERVICES).forEach(i -> expected.add("i" + i));
        try (var client =
                new NetflixEurekaClient(
                        "netflix-1",
                        cluster.nodes().stream().map(TestNode::eurekaUrl).toList(),
                        15,
                        expected)) {
            for (NodeProcess node : cluster.nodes()) {
                node.terminate();
                node.restart(JavaProcess.sameClasspath());
                cluster.awaitHealth();
            }
            Conditions.await("finalize", TIMEOUT, () -> cluster.tryCli("finalize").exitCode() == 0);
            awaitSpread(cluster, 8);
            assertThat(count(cluster.node(2), "")).isEqualTo(SERVICES + 1);
            assertThat(client.violations()).isEmpty();
        }
    }

    /// No shard, and no service, has enough silent instances to suspend evictions by itself.
    private static void protectsTheInstancesOfAllShardsTogether(TestCluster<NodeProcess> cluster)
            throws Exception {
        assertThat(eureka(cluster, 0).register("S0", "alone", 3)).isEqualTo(204);
        Conditions.await("a single eviction", TIMEOUT, () -> count(cluster.node(1), "/S0") == 1);
        int silent = 16;
        for (int i = 0; i < silent; i++) {
            assertThat(eureka(cluster, i).register("S" + i, "silent" + i, 15)).isEqualTo(204);
        }
        for (int i = 0; i < silent; i++) {
            assertThat(
                            TestHttp.call(
                                            "PUT",
                                            eureka(cluster, i).url()
                                                    + "apps/S%d/silent%<d".formatted(i),
                                            "")
                                    .status())
                    .isEqualTo(200);
        }
        Awaitility.await()
                .atMost(TIMEOUT)
                .during(Duration.ofSeconds(25))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> count(cluster.node(1), "") == SERVICES + silent);
    }

    private void restartsLostSlotsEmpty() throws Exception {
        assertThat(run("cluster", "recover", "--data", "n1/data", "--yes", "--lose-data"))
                .contains("of the registry's 256 slots");
        try (NodeProcess survivor = NodeProcess.start(directory.resolve("n1"))) {
            assertThat(count(survivor, "")).isPositive();
            assertThat(survivor.process().log()).doesNotContain("ERROR");
            List<Integer> statuses = new ArrayList<>();
            for (int i = 0; i < SERVICES; i++) {
                statuses.add(RegistryShardProbe.fetch(survivor, "/S" + i).status());
                assertThat(register(survivor, "S" + i, 1, "").status()).isEqualTo(200);
            }
            assertThat(statuses).containsOnly(200, 404);
        }
    }

    private String run(String... command) throws Exception {
        CliRunner.Result result = new CliRunner(directory).run(Map.of(), command);
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.toString();
    }
}
