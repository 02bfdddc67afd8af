package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.CliRunner;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Fails two of five nodes at once, one of them with queue replicas. Clients keep publishing,
/// consuming, registering and sending heartbeats, and the cluster reports its remaining fault
/// tolerance.
@LongTest
@Tag("cluster-members")
class FiveNodesTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int PER_SECOND = 100;

    @TempDir Path directory;

    private String status(NodeProcess node) throws Exception {
        return new CliRunner(directory)
                .run(Map.of("MAINSTAY_SERVER", node.httpUrl()), "cluster", "status")
                .out();
    }

    private void awaitStatus(NodeProcess node, String message) {
        Conditions.await("'" + message + "'", TIMEOUT, () -> status(node).contains(message));
    }

    /// A chosen successor among five voters needs more votes than the old leader's and its own.
    @Test
    void leadersOfFiveVotersSpreadEvenly() throws Exception {
        try (var cluster = TestCluster.embedded(directory, 5, "cluster.replicas=false")) {
            cluster.awaitStatus(
                    "round-robin leaders",
                    status ->
                            IntStream.range(0, 8)
                                    .allMatch(
                                            index ->
                                                    TestCluster.number(
                                                                    TestCluster.group(
                                                                            status,
                                                                            "services "
                                                                                    + (index + 1)),
                                                                    "leader")
                                                            == index % 5 + 1));
        }
    }

    @Test
    void clusterSurvivesTheLossOfTwoNodes() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.threeVoters(directory)) {
            NodeProcess one = cluster.nodes().get(0);
            NodeProcess two = cluster.nodes().get(1);
            NodeProcess three = cluster.nodes().get(2);
            NodeProcess four = cluster.joinAs("four");
            NodeProcess five = cluster.joinAs("five", "cluster.replicas=false");
            cluster.awaitBalanced();
            awaitStatus(one, "or two if one of them has no data replicas.");
            try (RollingDeploymentLoad load =
                            new RollingDeploymentLoad("SHOP", List.of(one, three, four));
                    CheckedQueue queue =
                            new CheckedQueue(
                                    "orders", four.amqpPort(), three.amqpPort(), PER_SECOND)) {
                awaitMore(queue);
                two.kill();
                five.kill();
                awaitMore(queue);
                awaitStatus(four, "No node may be lost at this moment: ");
                two.restart();
                five.restart();
                awaitStatus(four, "or two if one of them has no data replicas.");
                queue.stopAndDrain();
                assertThat(queue.violations).isEmpty();
                assertThat(load.violations()).isEmpty();
            }
        }
    }

    private static void awaitMore(CheckedQueue queue) {
        long before = queue.confirmed.get();
        Conditions.await(
                "more confirms", TIMEOUT, () -> queue.confirmed.get() > before + 3 * PER_SECOND);
    }
}
