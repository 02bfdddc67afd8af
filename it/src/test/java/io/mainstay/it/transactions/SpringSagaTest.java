package io.mainstay.it.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the example `spring-saga`. The application is killed during an order and restarted on
/// another Spring Boot release line. The incomplete order must be compensated.
@LongTest
class SpringSagaTest {

    private static final int COUNT = 60;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir Path directory;

    private JavaProcess shop(NodeProcess node, Path program, int port, int first, int last) {
        return JavaProcess.start(
                new JavaProcess.Command(
                        "shop",
                        JavaProcess.sameJava(),
                        JavaProcess.quickStartFlags("128m"),
                        JavaProcess.classpathOf(program),
                        "io.mainstay.example.saga.Shop",
                        List.of(
                                "--first=" + first,
                                "--last=" + last,
                                "--server.port=" + port,
                                "--server.address=127.0.0.1",
                                // By default H2 keeps commits in memory for a moment.
                                "--spring.datasource.url=jdbc:h2:file:%s;WRITE_DELAY=0"
                                        .formatted(directory.resolve("shop")),
                                "--spring.rabbitmq.port=" + node.amqpPort(),
                                "--mainstay.transactions.node=http://127.0.0.1:" + node.dtmPort(),
                                "--mainstay.transactions.address=http://127.0.0.1:" + port),
                        directory.resolve("shop.log")));
    }

    private static int book(String books, String name) {
        Matcher found = Pattern.compile("\"" + name + "\":(-?\\d+)").matcher(books);
        assertThat(found.find()).as(books).isTrue();
        return Integer.parseInt(found.group(1));
    }

    private static String books(int port) throws IOException, InterruptedException {
        return TestHttp.get("http://127.0.0.1:" + port + "/books").body();
    }

    private static boolean isConsistent(String books) {
        int taken = book(books, "taken");
        return book(books, "waiting") == 0
                && book(books, "stock") == 1_000 - taken
                && book(books, "paid") == taken
                && book(books, "both") == taken
                && book(books, "told") == taken;
    }

    @Test
    void ordersAreAtomicAndNotifiedOnce() throws Exception {
        int port = ReservedPorts.reserve();
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"))) {
            try (JavaProcess shop = shop(node, ExamplePaths.springSaga(), port, 1, 100_000)) {
                Conditions.await(
                        "orders", TIMEOUT, () -> shop.log().contains("order " + COUNT + " "));
                shop.kill();
            }
            try (JavaProcess shop =
                    shop(node, ExamplePaths.springSagaOlder(), port, 200_001, 200_000 + COUNT)) {
                Conditions.await(
                        "the end of its orders", TIMEOUT, () -> shop.log().contains("orders done"));
                String open = node.httpUrl() + "/api/v1/transactions?state=open";
                Conditions.await(
                        "the end of all transactions",
                        TIMEOUT,
                        () -> TestHttp.get(open).body().equals("{\"items\":[]}"));
                Conditions.await("books that fit", TIMEOUT, () -> isConsistent(books(port)));
                assertThat(book(books(port), "taken")).isGreaterThan(COUNT);
                assertThat(shop.log()).contains("refused: the card of", "changes her mind");
            }
        }
    }
}
