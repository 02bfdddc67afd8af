package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.it.SpringProgram;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Runs the example `spring-amqp` on three nodes and kills the leader of its queues during orders.
/// Every order must be paid exactly once.
@LongTest
@Tag("amqp-peers")
class SpringAmqpFaultsTest {

    private static final int COUNT = 500;
    private static final int KILLS = 3;

    @TempDir Path directory;

    private SpringProgram launch(
            List<NodeProcess> nodes, String name, String profile, String... more) {
        String addresses =
                nodes.stream()
                        .map(node -> "127.0.0.1:" + node.amqpPort())
                        .collect(Collectors.joining(","));
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--spring.rabbitmq.addresses=" + addresses,
                                "--spring.profiles.active=" + profile,
                                "--orders.books=" + directory.resolve("books")));
        arguments.addAll(List.of(more));
        return SpringProgram.launch(
                name,
                ExamplePaths.springAmqp(),
                "io.mainstay.example.amqp.OrdersApplication",
                directory,
                arguments.toArray(String[]::new));
    }

    private static int confirmed(SpringProgram order) {
        return order.linesAfter("confirmed").stream().mapToInt(Integer::parseInt).max().orElse(0);
    }

    @Test
    void everyOrderIsPaidOnceThroughKillsOfTheLeader() throws Exception {
        Set<String> expected = new TreeSet<>();
        try (TestCluster<NodeProcess> cluster = TestCluster.threeVoters(directory);
                SpringProgram payment = launch(cluster.nodes(), "payment", "payment")) {
            payment.awaitReady();
            for (int kill = 1; kill <= KILLS; kill++) {
                String name = "order" + kill;
                try (SpringProgram order =
                        launch(
                                cluster.nodes(),
                                name,
                                "order",
                                "--orders.name=" + name,
                                "--orders.count=" + COUNT)) {
                    order.await("orders", () -> confirmed(order) > 0);
                    NodeProcess leader = cluster.queueLeader("payment");
                    leader.kill();
                    assertThat(confirmed(order)).as("in the middle").isLessThan(COUNT);
                    order.awaitExit();
                    leader.restart();
                }
                cluster.awaitHealth();
                for (int i = 1; i <= COUNT; i++) {
                    expected.add(name + "-" + i);
                }
            }
            payment.await("all paid", () -> payment.linesAfter("paid").containsAll(expected));
            assertThat(payment.linesAfter("paid")).doesNotHaveDuplicates();
        }
    }
}
