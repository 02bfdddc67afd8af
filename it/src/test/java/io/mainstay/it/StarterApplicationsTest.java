package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.DemoServiceProcess;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/// Runs applications of both Spring Boot release lines with our starter, beside a stock Eureka
/// application.
@LongTest
@Tag("registry")
class StarterApplicationsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private DemoServiceProcess boot4(String name, NodeProcess node, String... more) {
        return DemoServiceProcess.launchStreaming(
                JavaProcess.sameJava(),
                ExamplePaths.demoServiceStreaming(),
                directory,
                name,
                node.grpcPort(),
                more);
    }

    private DemoServiceProcess boot3(String name, NodeProcess node) {
        return DemoServiceProcess.launchStreaming(
                JavaProcess.sameJava(),
                ExamplePaths.demoServiceStreamingOlder(),
                directory,
                name,
                node.grpcPort());
    }

    private static TestHttp.Response order(DemoServiceProcess order, int number) throws Exception {
        return TestHttp.call("POST", order.url() + "/orders/" + number, "");
    }

    private static void awaitOrders(DemoServiceProcess order) {
        Conditions.await("an order", TIMEOUT, () -> order(order, 1).status() == 200);
    }

    /// Places orders one after another until closed, and counts the failures.
    private static final class OrderLoad implements AutoCloseable {
        private final AtomicInteger done = new AtomicInteger();
        private final AtomicInteger failed = new AtomicInteger();
        private final AtomicReference<String> failure = new AtomicReference<>("");
        private final Thread thread;
        private volatile boolean ending;

        OrderLoad(DemoServiceProcess order) {
            thread = Thread.ofVirtual().start(() -> run(order));
        }

        private void run(DemoServiceProcess order) {
            for (int number = 0; !ending; number++) {
                try {
                    TestHttp.Response response = order(order, number);
                    if (response.status() != 200) {
                        failed.incrementAndGet();
                        failure.set(response.body());
                    }
                } catch (Exception e) {
                    failed.incrementAndGet();
                    failure.set(e.toString());
                }
                done.incrementAndGet();
            }
        }

        /// Waits until `more` further orders have completed.
        void await(int more) {
            int target = done.get() + more;
            Conditions.await(more + " orders", TIMEOUT, () -> done.get() >= target);
        }

        @Override
        public void close() throws InterruptedException {
            ending = true;
            thread.join();
        }
    }

    @Test
    void bothBootVersionsCallEachOtherThroughADrainAKillAndARestartOfTheNode() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"));
                DemoServiceProcess inventory = boot4("inventory", node);
                DemoServiceProcess payment = boot3("payment", node);
                DemoServiceProcess otherPayment = boot3("payment", node);
                DemoServiceProcess notification =
                        DemoServiceProcess.launch(
                                JavaProcess.sameJava(),
                                ExamplePaths.demoService(),
                                directory,
                                "notification",
                                node.eurekaUrl());
                DemoServiceProcess order = boot4("order", node)) {
            List<DemoServiceProcess> all =
                    List.of(inventory, payment, otherPayment, notification, order);
            for (DemoServiceProcess service : all) {
                service.awaitStarted();
            }
            awaitOrders(order);
            EurekaTestClient calls = new EurekaTestClient(node.eurekaUrl());
            assertThat(calls.ids())
                    .as("one registry, whatever a client speaks")
                    .containsExactlyInAnyOrderElementsOf(
                            all.stream().map(DemoServiceProcess::id).toList());
            Conditions.await(
                    "the Eureka application to see all",
                    TIMEOUT,
                    () -> notification.visibleInstances().size() == all.size());

            try (OrderLoad orders = new OrderLoad(order)) {
                orders.await(20);

                assertThat(otherPayment.process().terminate()).isTrue();
                assertThat(calls.ids()).doesNotContain(otherPayment.id());
                orders.await(20);
                assertThat(orders.failed)
                        .as("while one was drained: %s", orders.failure)
                        .hasValue(0);

                node.kill();
                orders.await(20);
                node.restart();
                orders.await(20);
                assertThat(orders.failed)
                        .as("while the node restarted: %s", orders.failure)
                        .hasValue(0);
            }
            assertThat(calls.ids())
                    .containsExactlyInAnyOrder(
                            inventory.id(), payment.id(), notification.id(), order.id());

            // Applications that predate the restart see a new instance appear, and see it disappear
            // when it is killed.
            try (DemoServiceProcess otherInventory = boot3("inventory", node)) {
                otherInventory.awaitStarted();
                Conditions.await(
                        "the new one to be seen",
                        TIMEOUT,
                        () -> order.visibleInstances().contains(otherInventory.id()));
                inventory.process().kill();
                Conditions.await(
                        "the killed one to be gone",
                        TIMEOUT,
                        () -> !order.visibleInstances().contains(inventory.id()));
                assertThat(order(order, 1).body()).contains(otherInventory.id());
            }
        }
    }

    @Test
    void aGatewayAndFeignCallByName() throws Exception {
        int port = ReservedPorts.reserve();
        String url = "http://127.0.0.1:" + port;
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"));
                DemoServiceProcess inventory = boot4("inventory", node);
                JavaProcess gateway =
                        JavaProcess.start(
                                new JavaProcess.Command(
                                        "gateway",
                                        JavaProcess.sameJava(),
                                        JavaProcess.quickStartFlags("128m"),
                                        JavaProcess.classpathOf(ExamplePaths.gateway()),
                                        "io.mainstay.example.gateway.Gateway",
                                        List.of(
                                                "--server.port=" + port,
                                                "--mainstay.client.addresses=127.0.0.1:"
                                                        + node.grpcPort(),
                                                "--mainstay.calls.node=" + node.httpUrl(),
                                                "--mainstay.calls.refresh=200ms",
                                                "--mainstay.calls.own-threads=true"),
                                        directory.resolve("gateway.log")))) {
            inventory.awaitStarted();
            for (String path : Set.of("/steps/1", "/feign/1")) {
                Conditions.await(
                        "an answer at " + path,
                        TIMEOUT,
                        () -> {
                            if (!gateway.isAlive()) {
                                throw new AssertionError(gateway.log());
                            }
                            return TestHttp.call("POST", url + path, "")
                                    .body()
                                    .contains(inventory.id());
                        });
            }
            assertThat(TestHttp.get(url + "/actuator/health").body())
                    .contains("\"mainstay\":{\"details\":{\"phase\":\"CONNECTED\"");
            assertThat(TestHttp.get(url + "/actuator/info").body())
                    .contains("\"inventory\":{\"instances\":1,\"up\":1,\"freshness\":\"LIVE\"");
            RoutedCallsScenario.verify(node, url);
        }
    }
}
