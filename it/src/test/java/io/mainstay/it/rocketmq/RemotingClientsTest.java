package io.mainstay.it.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.rocketmq.stock.ConsumerScenarios;
import io.mainstay.it.rocketmq.stock.ProducerScenarios;
import io.mainstay.it.rocketmq.stock.SubscriptionScenarios;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Runs the remoting clients 4.9 and 5 against a node in another process.
class RemotingClientsTest {
    private static NodeProcess node;
    private static ExecutorService threads;

    @BeforeAll
    static void start(@TempDir Path home) {
        node =
                NodeProcess.start(
                        home,
                        "rocketmq.transaction-timeout-ms=500",
                        "rocketmq.transaction-check-interval-ms=500");
        threads = Executors.newFixedThreadPool(16);
    }

    @AfterAll
    static void stop() {
        threads.close();
        node.close();
        assertThat(node.process().log()).doesNotContain("ERROR");
    }

    @TestFactory
    List<DynamicTest> scenarios() {
        List<DynamicTest> tests = new ArrayList<>();
        for (var type :
                List.of(
                        ConsumerScenarios.class,
                        SubscriptionScenarios.class,
                        ProducerScenarios.class)) {
            for (RocketMqClientVersion version : RocketMqClientVersion.values()) {
                tests.addAll(version.start(type, node.rocketMqAddress(), threads));
            }
        }
        return tests;
    }
}
