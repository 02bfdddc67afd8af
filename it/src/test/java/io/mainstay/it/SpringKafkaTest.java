package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;

/// Runs the example `spring-kafka`: stock Spring Kafka reads orders and writes payments in one
/// transaction, while a consumer and the node are killed.
@LongTest
@Tag("kafka")
class SpringKafkaTest {
    private static final int COUNT = 300;

    @TempDir Path directory;

    private SpringProgram launch(NodeProcess node, String name, String profiles) {
        return SpringProgram.launch(
                name,
                ExamplePaths.springKafka(),
                "io.mainstay.example.kafka.OrdersApplication",
                directory,
                "--spring.kafka.bootstrap-servers=127.0.0.1:" + node.kafkaPort(),
                "--spring.profiles.active=" + profiles,
                "--orders.count=" + COUNT);
    }

    private static int stored(SpringProgram order) {
        return order.linesAfter("stored").stream().mapToInt(Integer::parseInt).max().orElse(0);
    }

    @Test
    void everyOrderIsPaidOnceThroughKillsOfAConsumerAndOfTheNode() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"));
                SpringProgram one = launch(node, "one", "payment");
                SpringProgram other = launch(node, "other", "payment,notification")) {
            one.awaitReady();
            other.awaitReady();
            try (SpringProgram order = launch(node, "order", "order")) {
                order.await("a share for each", () -> !one.linesAfter("paid").isEmpty());
                one.process().kill();
                int atKill = stored(order);
                order.await("orders after it", () -> stored(order) > atKill);
                node.kill();
                assertThat(order.process().isAlive()).as("in the middle").isTrue();
                node.restart();
                order.awaitExit();
            }
            other.await("all told", () -> notifiedOrders(other).size() >= COUNT);

            assertThat(notifiedOrders(other)).doesNotHaveDuplicates().hasSize(COUNT);
            assertThat(new TreeSet<>(notifiedOrders(other)))
                    .contains("order-1", "order-" + COUNT)
                    .doesNotContain("order-poison");
            other.await(
                    "its poison buried",
                    () ->
                            SpringProgram.linesAfter(List.of(one, other), "dead")
                                    .contains("order-poison"));
        }
    }

    /// Returns one order per record. A record that is read again after a failure counts once.
    private static List<String> notifiedOrders(SpringProgram notification) {
        return notification.linesAfter("told").stream()
                .distinct()
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }
}
