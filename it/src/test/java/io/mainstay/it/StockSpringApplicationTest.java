package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.DemoServiceProcess;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/// Runs complete stock Spring Boot applications of the current Spring Cloud release line beside one
/// of an older line.
@LongTest
@Tag("registry")
class StockSpringApplicationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private DemoServiceProcess launch(Path program, String name, NodeProcess node) {
        return DemoServiceProcess.launch(
                JavaProcess.sameJava(), program, directory, name, node.eurekaUrl());
    }

    private static void awaitBothSee(DemoServiceProcess one, DemoServiceProcess other) {
        Set<String> both = Set.of(one.id(), other.id());
        for (DemoServiceProcess client : Set.of(one, other)) {
            Conditions.await(
                    client.id() + " to see both",
                    TIMEOUT,
                    () -> client.visibleInstances().equals(both));
        }
    }

    @Test
    void twoApplicationsSeeEachOtherAcrossANodeRestart() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"));
                DemoServiceProcess inventory =
                        launch(ExamplePaths.demoService(), "inventory", node);
                DemoServiceProcess payment =
                        launch(ExamplePaths.demoServiceOlder(), "payment", node)) {
            inventory.awaitStarted();
            payment.awaitStarted();
            awaitBothSee(inventory, payment);

            EurekaTestClient calls = new EurekaTestClient(node.eurekaUrl());
            long restartMs = System.currentTimeMillis();
            node.kill();
            node.restart();
            assertThat(calls.ids()).containsExactlyInAnyOrder(inventory.id(), payment.id());

            // An instance that registers afterwards proves that both fetch from the restarted node.
            try (DemoServiceProcess notification =
                    launch(ExamplePaths.demoService(), "notification", node)) {
                notification.awaitStarted();
                for (DemoServiceProcess client : Set.of(inventory, payment)) {
                    Conditions.await(
                            client.id() + " to see an instance that came after the restart",
                            TIMEOUT,
                            () -> client.visibleInstances().contains(notification.id()));
                    assertThat(client.discoveryEvents())
                            .as("nothing vanished for %s", client.id())
                            .noneMatch(seen -> !seen.present() && seen.atMs() >= restartMs);
                }
            }
            // The third application deregistered when it stopped.
            awaitBothSee(inventory, payment);
        }
    }
}
