package io.mainstay.it.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.ExamplePaths;
import io.mainstay.it.SpringProgram;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;
import io.mainstay.testkit.network.ProxiedNetwork;
import io.mainstay.testkit.network.TestNetwork;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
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
                String url = node.addresses().get("spring-config");
                List<SpringProgram> applications =
                        List.of(
                                launch(programs, node, url, "rabbit"),
                                launch(programs, node, url, "kafka"));
                applications.forEach(each -> ConfiguredPrograms.awaitLatest(each, "value", "1"));

                git.commit("shop.yml", "a: 2");
                applications.forEach(each -> ConfiguredPrograms.awaitLatest(each, "value", "2"));

                cluster.stop(1);
                new DocumentPublisher(node).publish("shop.properties", "a=3");
                applications.forEach(each -> ConfiguredPrograms.awaitLatest(each, "value", "3"));
            }
        }
    }

    @Test
    void applicationsCatchUpAfterAPartitionAndAFailover() throws Exception {
        int port = ReservedPorts.reserve();
        try (TestNetwork network = new ProxiedNetwork(3, directory);
                var cluster =
                        TestCluster.threeVoters(
                                JavaProcess.sameClasspath(),
                                directory,
                                network.hosts(),
                                index -> List.of("spring-config.port=" + (index == 0 ? port : 0)),
                                "spring-config.enabled=true",
                                "spring-config.bus-destination=springCloudBus");
                ConfiguredPrograms programs = new ConfiguredPrograms(directory)) {
            NodeProcess config = cluster.node(1);
            NodeProcess bus = cluster.node(2);
            DocumentPublisher publisher = new DocumentPublisher(cluster.node(3));
            publisher.publish("shop.properties", "a=1");
            SpringProgram application =
                    launch(
                            programs,
                            config,
                            "http://127.0.0.1:" + port,
                            "rabbit",
                            "--spring.rabbitmq.addresses=127.0.0.1:%d,127.0.0.1:%d"
                                    .formatted(bus.amqpPort(), cluster.node(3).amqpPort()),
                            "--spring.rabbitmq.address-shuffle-mode=none");
            ConfiguredPrograms.awaitLatest(application, "value", "1");

            for (int other = 1; other < 3; other++) {
                network.cut(0, other);
                network.cut(other, 0);
            }
            Conditions.await(
                    "the outage",
                    Duration.ofMinutes(1),
                    () ->
                            TestHttp.get(config.httpUrl() + "/api/v1/overview")
                                    .body()
                                    .contains("clients-rejected"));
            int refreshes = application.linesAfter("value").size();
            publisher.publish("shop.properties", "a=2");
            application.await(
                    "a refresh from the isolated node",
                    () -> application.linesAfter("value").size() > refreshes);
            assertThat(application.linesAfter("value").getLast()).isEqualTo("1");
            network.heal();
            ConfiguredPrograms.awaitLatest(application, "value", "2");

            bus.kill();
            publisher.publish("shop.properties", "a=3");
            ConfiguredPrograms.awaitLatest(application, "value", "3");
        }
    }

    private static SpringProgram launch(
            ConfiguredPrograms programs,
            TestNode node,
            String configUrl,
            String binder,
            String... more) {
        List<String> arguments = new ArrayList<>(List.of(more));
        Collections.addAll(
                arguments,
                "--spring.main.web-application-type=none",
                "--spring.application.name=shop",
                "--spring.config.import=configserver:" + configUrl,
                "--spring.cloud.stream.default-binder=" + binder,
                "--spring.cloud.stream.kafka.default.consumer.start-offset=earliest",
                "--spring.rabbitmq.port=" + node.amqpPort(),
                "--spring.kafka.bootstrap-servers=127.0.0.1:" + node.kafkaPort());
        return programs.launch(
                ExamplePaths.springBus(),
                "io.mainstay.peer.bus.BusApplication",
                arguments.toArray(String[]::new));
    }
}
