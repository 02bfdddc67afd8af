package io.mainstay.it.configuration;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.ExamplePaths;
import io.mainstay.it.SpringProgram;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/// Stock applications on both of Spring Cloud Bus's binders refresh without being called.
@LongTest
class SpringCloudBusTest {

    @TempDir Path directory;

    @Test
    void commitsAndDocumentsRefreshApplications() throws Exception {
        try (GitServer git = new GitServer(directory.resolve("repository"));
                ConfiguredPrograms programs = new ConfiguredPrograms(directory)) {
            git.commit("shop.yml", "a: 1");
            String[] settings =
                    git.settings(
                            "documents.git.poll-interval-ms=1000",
                            "spring-config.bus-destination=springCloudBus");
            try (var cluster = TestCluster.embedded(directory, 3, settings)) {
                cluster.awaitBalanced();
                EmbeddedNode node = cluster.node(3);
                List<SpringProgram> applications =
                        List.of(launch(programs, node, "rabbit"), launch(programs, node, "kafka"));
                applications.forEach(each -> ConfiguredPrograms.awaitLatest(each, "value", "1"));

                git.commit("shop.yml", "a: 2");
                applications.forEach(each -> ConfiguredPrograms.awaitLatest(each, "value", "2"));

                cluster.stop(1);
                new DocumentPublisher(node).publish("shop.properties", "a=3");
                applications.forEach(each -> ConfiguredPrograms.awaitLatest(each, "value", "3"));
            }
        }
    }

    private static SpringProgram launch(
            ConfiguredPrograms programs, EmbeddedNode node, String binder) {
        return programs.launch(
                ExamplePaths.springBus(),
                "io.mainstay.peer.bus.BusApplication",
                "--spring.main.web-application-type=none",
                "--spring.application.name=shop",
                "--spring.config.import=configserver:" + node.addresses().get("spring-config"),
                "--spring.cloud.stream.default-binder=" + binder,
                "--spring.cloud.stream.kafka.default.consumer.start-offset=earliest",
                "--spring.rabbitmq.port=" + node.amqpPort(),
                "--spring.kafka.bootstrap-servers=127.0.0.1:" + node.kafkaPort());
    }
}
