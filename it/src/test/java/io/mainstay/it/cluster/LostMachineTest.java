package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.CliRunner;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Replaces a lost machine while services register. A removed node stops, and can rejoin only as a
/// new node.
@LongTest
@Tag("cluster-members")
class LostMachineTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir Path directory;

    private CliRunner.Result runCli(NodeProcess node, String... command) throws Exception {
        return new CliRunner(directory).run(Map.of("MAINSTAY_SERVER", node.httpUrl()), command);
    }

    private static void awaitRegistered(NodeProcess node, List<String> ids) {
        Conditions.await(
                "all of " + ids,
                TIMEOUT,
                () -> {
                    String all = TestHttp.get(node.eurekaUrl() + "apps/").body();
                    return ids.stream().allMatch(id -> all.contains("\"" + id + "\""));
                });
    }

    @Test
    void lostMachineIsReplacedAndRemovedNodeCannotRejoin() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.threeVoters(directory)) {
            NodeProcess one = cluster.nodes().get(0);
            NodeProcess two = cluster.nodes().get(1);
            try (RollingDeploymentLoad load =
                    new RollingDeploymentLoad("SHOP", List.of(one, two))) {
                cluster.nodes().get(2).kill();
                assertThat(runCli(one, "cluster", "replace", "three", "--dry-run").out())
                        .contains("A new machine joins", "If it restarts, it exits");
                CliRunner.Result replaced =
                        runCli(one, "cluster", "replace", "three", "--yes", "--no-wait");
                assertThat(replaced.exitCode()).as(replaced.toString()).isZero();
                assertThat(replaced.out()).contains("--join");
                NodeProcess four = cluster.joinAs("four");
                cluster.awaitRemoved("three");
                cluster.awaitVoters();
                cluster.awaitHealth();

                assertThat(runCli(one, "cluster", "remove", "one", "--yes").exitCode())
                        .isEqualTo(6);
                CliRunner.Result removed = runCli(one, "cluster", "remove", "two", "--yes");
                assertThat(removed.exitCode()).as(removed.toString()).isZero();
                Conditions.await("the end of its process", TIMEOUT, () -> !two.process().isAlive());
                assertThat(two.process().log()).contains("was removed from its cluster");
                assertThatThrownBy(two::restart).hasMessageContaining("--discard");

                NodeProcess again = cluster.joinAs("two", "--discard");
                cluster.awaitVoters();
                List<String> registered = load.registered();
                assertThat(registered).hasSizeGreaterThan(5);
                for (NodeProcess node : List.of(one, four, again)) {
                    awaitRegistered(node, registered);
                }
                assertThat(load.violations()).isEmpty();
            }
        }
    }
}
