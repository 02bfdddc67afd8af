package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the example `spring-amqp`: consumers of two stock Spring AMQP release lines share the
/// orders of one queue, while a consumer and the node are killed.
@LongTest
@Tag("amqp-peers")
class SpringAmqpTest {
    private static final int COUNT = 400;
    private static final List<String> QUEUES =
            List.of("payment", "payment.later", "payment.dead", "payment.quote", "notification");

    @TempDir Path directory;

    private SpringProgram launch(NodeProcess node, String name, Path program, String profiles) {
        return SpringProgram.launch(
                name,
                program,
                "io.mainstay.example.amqp.OrdersApplication",
                node.amqpPort(),
                directory,
                "--spring.profiles.active=" + profiles,
                "--orders.count=" + COUNT,
                "--orders.books=" + directory.resolve("books"));
    }

    private static int confirmed(SpringProgram order) {
        return order.linesAfter("confirmed").stream().mapToInt(Integer::parseInt).max().orElse(0);
    }

    private Set<String> entered(String what) throws IOException {
        Path entries = directory.resolve("books").resolve(what);
        if (!Files.exists(entries)) {
            return Set.of();
        }
        try (Stream<Path> files = Files.list(entries)) {
            return files.map(file -> file.getFileName().toString())
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    @Test
    void everyOrderIsPaidOnceAndNotifiedThroughKillsOfAConsumerAndOfTheNode() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"));
                SpringProgram one =
                        launch(node, "one", ExamplePaths.springAmqp(), "payment,notification");
                SpringProgram other =
                        launch(
                                node,
                                "other",
                                ExamplePaths.springAmqpOlder(),
                                "payment,notification")) {
            one.awaitReady();
            other.awaitReady();
            List<SpringProgram> payments = List.of(one, other);
            try (SpringProgram order = launch(node, "order", ExamplePaths.springAmqp(), "order")) {
                // An order that always fails is tried three times and then dead-lettered.
                order.await(
                        "its poison buried",
                        () -> !SpringProgram.linesAfter(payments, "dead").isEmpty());
                assertThat(SpringProgram.linesAfter(payments, "dead"))
                        .containsExactly("order-poison rejected from payment");
                assertThat(
                                SpringProgram.linesAfter(payments, "failed").stream()
                                        .filter("order-poison"::equals))
                        .hasSize(3);

                order.await("a share for each", () -> payments.stream().allMatch(this::hasPaid));
                one.process().kill();
                int atKill = confirmed(order);
                order.await("orders after it", () -> confirmed(order) > atKill);
                node.kill();
                assertThat(order.process().isAlive()).as("in the middle").isTrue();
                node.restart();
                order.awaitExit();
                assertThat(order.linesAfter("returned")).containsExactly("nobody");
                assertThat(order.linesAfter("quote")).containsExactly("order pays 42");
            }

            Set<String> expected = new TreeSet<>(Set.of("order-flaky", "order-later"));
            for (int i = 1; i <= COUNT; i++) {
                expected.add("order-" + i);
            }
            other.await("all notified", () -> entered("notified").size() >= expected.size());
            assertThat(entered("paid")).isEqualTo(expected);
            assertThat(entered("notified")).isEqualTo(expected);
            assertThat(SpringProgram.linesAfter(payments, "paid")).doesNotHaveDuplicates();
            awaitEmptyQueues(node);
        }
    }

    private boolean hasPaid(SpringProgram payment) {
        return !payment.linesAfter("paid").isEmpty();
    }

    /// Waits until the queues are empty, which shows that duplicates were recognized and
    /// acknowledged too.
    private static void awaitEmptyQueues(NodeProcess node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) SpringProgram.TIMEOUT.toMillis());
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        try (Connection connection = factory.newConnection();
                Channel channel = connection.createChannel()) {
            for (String queue : QUEUES) {
                Conditions.await(
                        queue + " to be empty",
                        SpringProgram.TIMEOUT,
                        () -> channel.queueDeclarePassive(queue).getMessageCount() == 0);
            }
        }
    }
}
