package io.mainstay.it.configuration;

import static io.mainstay.it.configuration.ConfiguredPrograms.awaitLatest;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.it.SpringProgram;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs applications with Spring Cloud Config's client, Apollo's client and Mainstay's starters against
/// three node processes.
@LongTest
class ConfigClientsTest {
    private static final String APPLICATION = "io.mainstay.peer.config.RefreshingApplication";

    @TempDir static Path directory;
    private static TestCluster<NodeProcess> cluster;
    private static DocumentPublisher documents;
    private static List<String> springUrls;
    private static List<String> apolloUrls;

    @TempDir Path home;
    private ConfiguredPrograms programs;

    @BeforeAll
    static void start() throws Exception {
        springUrls = reserveUrls();
        apolloUrls = reserveUrls();
        cluster =
                TestCluster.processes(
                        directory,
                        0,
                        "spring-config.enabled=true",
                        "apollo.enabled=true",
                        "apollo.advertised-urls=" + String.join(",", apolloUrls));
        for (int i = 0; i < 3; i++) {
            cluster.join(
                    "spring-config.port=" + URI.create(springUrls.get(i)).getPort(),
                    "apollo.port=" + URI.create(apolloUrls.get(i)).getPort());
        }
        cluster.awaitBalanced();
        documents = new DocumentPublisher(cluster.node(1));
    }

    private static List<String> reserveUrls() {
        return Stream.generate(() -> "http://127.0.0.1:" + ReservedPorts.reserve())
                .limit(3)
                .toList();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void prepare() {
        programs = new ConfiguredPrograms(home);
        cluster.nodes().stream()
                .filter(node -> !node.process().isAlive())
                .forEach(NodeProcess::restart);
    }

    @AfterEach
    void stopPrograms() {
        programs.close();
    }

    private SpringProgram application(
            String classpath, String name, String location, String... more) throws IOException {
        Path local = Files.createDirectories(home.resolve(name));
        Files.writeString(
                local.resolve("application.properties"),
                "c=local\nspring.config.import=" + location);
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--spring.config.location=file:" + local + "/",
                                "--spring.main.web-application-type=none",
                                "--spring.application.name=" + name,
                                "--spring.profiles.active=dev"));
        arguments.addAll(List.of(more));
        return programs.launch(classpath, APPLICATION, arguments.toArray(String[]::new));
    }

    private SpringProgram starter(
            int boot, List<NodeProcess> nodes, String name, String location, String... more)
            throws IOException {
        String classpath =
                ExamplePaths.configPeer().resolve("classes")
                        + File.pathSeparator
                        + JavaProcess.classpathOf(
                                boot == 4
                                        ? ExamplePaths.demoServiceStreaming()
                                        : ExamplePaths.demoServiceStreamingOlder());
        String addresses =
                nodes.stream()
                        .map(node -> "127.0.0.1:" + node.grpcPort())
                        .collect(Collectors.joining(","));
        return application(
                classpath,
                name,
                location,
                Stream.concat(
                                Stream.of(more),
                                Stream.of("--mainstay.client.addresses=" + addresses))
                        .toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void starterFollowsChangesAndRemovals(int boot) throws Exception {
        String name = "boot" + boot;
        documents.publish(
                name + ".yml",
                "a: 1\nb: 1\n---\nspring.config.activate.on-profile: dev\nc: section");
        SpringProgram program =
                starter(
                        boot,
                        cluster.nodes(),
                        name,
                        "mainstay:",
                        "--mainstay.config.labels.tag=canary");
        awaitLatest(program, "values", "1 1 section");
        documents.publish(name + "-dev.properties", "\uFEFFb=订单\r\n");
        awaitLatest(program, "values", "1 订单 section");
        documents.publish(name + ".yml", "a: [");
        program.await("the error", () -> program.process().log().contains("Cannot parse document"));
        documents.publish(name + ".yml", "a: 2\nb: 2");
        awaitLatest(program, "values", "2 订单 local");
        documents.remove(name + "-dev.properties");
        awaitLatest(program, "values", "2 2 local");
        documents.publish("shared/db.yml", "b: imported");
        documents.publishGray(
                name + ".yml",
                "a: gray\nb: 3\nspring.config.import: 'mainstay:shared/db.yml'",
                "canary");
        awaitLatest(program, "values", "gray imported local");
        assertThat(program.linesAfter("values")).noneMatch(line -> line.contains("-"));
    }

    @Test
    void starterDoesNotStartWithTheWrongDocuments() throws Exception {
        Files.writeString(
                Files.createDirectories(home.resolve("late")).resolve("application-dev.properties"),
                "mainstay.client.namespace=dev");
        Map.of(
                        "mainstay:absent.yml",
                        starter(4, cluster.nodes(), "missing", "mainstay:absent.yml"),
                        "mainstay.client.namespace",
                        starter(3, cluster.nodes(), "late", "mainstay:"))
                .forEach(
                        (cause, program) -> {
                            Conditions.await(
                                    "the exit",
                                    DocumentPublisher.DEADLINE,
                                    () -> !program.process().isAlive());
                            assertThat(program.process().log()).contains(cause);
                        });
    }

    @Test
    void clientsGetTheLastVersionWhileEachNodeIsKilled() throws Exception {
        documents.publish("APOLLO_ACCESS_KEYS/orders", "a secret of twenty-six chars");
        documents.publish("orders/application.properties", "a=0");
        documents.publish("orders/rules.yml", "limit: {max: 订单}");
        documents.publish("orders.yml", "a: 0\nb: plain");
        documents.publish("orders-dev.yml", "b: dev");
        SpringProgram apollo =
                programs.launch(
                        ExamplePaths.configPeer(),
                        "io.mainstay.peer.config.ApolloReader",
                        "-Dapp.id=orders",
                        "-Dapollo.meta=" + apolloUrls.getFirst(),
                        "-Dapollo.access-key.secret=a secret of twenty-six chars",
                        "-Dapollo.label=canary",
                        "-Dapollo.cache-dir=" + home,
                        "application",
                        "rules.yml");
        SpringProgram starter = starter(4, cluster.nodes(), "orders", "mainstay:");
        awaitLatest(apollo, "rules.yml", "{limit.max=订单}");
        awaitLatest(starter, "values", "0 dev local");
        documents.publishGray("orders/rules.yml", "limit: gray", "canary");
        awaitLatest(apollo, "rules.yml", "{limit=gray}");
        int version = 0;
        for (int id = 1; id <= 3; id++) {
            DocumentPublisher survivor = new DocumentPublisher(cluster.node(id % 3 + 1));
            for (int i = 0; i < 10; i++) {
                if (i == 5) {
                    cluster.stop(id);
                }
                survivor.publish("orders.yml", "a: " + ++version);
                survivor.publish("orders/application.properties", "a=" + version);
            }
            awaitLatest(starter, "values", version + " dev local");
            awaitLatest(apollo, "application", "{a=" + version + "}");
            cluster.node(id).restart();
        }
        assertThat(
                        starter.linesAfter("values").stream()
                                .map(line -> Integer.valueOf(line.split(" ")[0])))
                .isSorted();
    }

    @Test
    void applicationsStartWithoutAMajority() throws Exception {
        documents.publish("cart.yml", "a: 订单\nb: plain");
        documents.publish("cart-dev.yml", "b: dev");
        Conditions.await(
                "the last node",
                DocumentPublisher.DEADLINE,
                () ->
                        TestHttp.get(springUrls.getLast() + "/cart/dev")
                                .body()
                                .contains("cart-dev.yml"));
        cluster.stop(1);
        cluster.stop(2);
        awaitLatest(
                application(
                        JavaProcess.classpathOf(ExamplePaths.configPeer()),
                        "cart",
                        "configserver:",
                        "--spring.cloud.config.uri=" + String.join(",", springUrls),
                        "--spring.cloud.config.enabled=true"),
                "values",
                "订单 dev local");
        awaitLatest(starter(4, cluster.nodes(), "cart", "mainstay:"), "values", "订单 dev local");
        assertThat(TestHttp.get(springUrls.getLast() + "/absent/dev").status()).isEqualTo(503);
        assertThat(
                        TestHttp.get(apolloUrls.getLast() + "/configs/absent/default/application")
                                .status())
                .isEqualTo(503);

        SpringProgram optional =
                starter(
                        3,
                        List.of(cluster.node(1)),
                        "cart",
                        "optional:mainstay:",
                        "--mainstay.config.timeout=1s");
        awaitLatest(optional, "values", "- - local");
        cluster.node(1).restart();
        awaitLatest(optional, "values", "订单 dev local");
    }
}
