package io.mainstay.it.rocketmq;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.rocketmq.stock.DeploymentScenarios;
import io.mainstay.platform.sim.LongTest;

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

/// Runs the [DeploymentScenarios] with the remoting clients 4.9 and 5.
@LongTest
class RollingDeploymentTest {
    private static EmbeddedNode node;
    private static ExecutorService threads;

    @BeforeAll
    static void start(@TempDir Path home) {
        node = EmbeddedNode.start(home);
        threads = Executors.newFixedThreadPool(8);
    }

    @AfterAll
    static void stop() {
        threads.close();
        node.close();
    }

    @TestFactory
    List<DynamicTest> scenarios() {
        List<DynamicTest> tests = new ArrayList<>();
        for (RocketMqClientVersion version : RocketMqClientVersion.values()) {
            tests.addAll(version.start(DeploymentScenarios.class, node.rocketMqAddress(), threads));
        }
        return tests;
    }
}
