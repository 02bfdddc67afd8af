package io.mainstay.it.configuration;

import static io.mainstay.it.configuration.ConfiguredPrograms.awaitLatest;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.it.ExamplePaths;
import io.mainstay.it.SpringProgram;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Runs Spring Cloud Alibaba, Dubbo, Sentinel and Seata against the Nacos port of a node process.
@LongTest
class NacosApplicationsTest {
    private static final String GREETER = "io.mainstay.peer.nacos.DubboGreetings___Greeter";

    @TempDir static Path directory;
    private static NodeProcess node;
    private static DocumentPublisher documents;

    @TempDir Path home;
    private ConfiguredPrograms programs;

    @BeforeAll
    static void start() {
        node = NodeProcess.start(directory, "seata.registry.types=nacos");
        documents = new DocumentPublisher(node);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void prepare() {
        programs = new ConfiguredPrograms(home);
    }

    @AfterEach
    void stopPrograms() {
        programs.close();
    }

    private static String address() {
        return node.nacosAddress();
    }

    private SpringProgram launch(String main, String... arguments) {
        return programs.launch(
                ExamplePaths.nacosFrameworks(), "io.mainstay.peer.nacos." + main, arguments);
    }

    private SpringProgram greetings(int port) {
        return programs.launch(
                ExamplePaths.springCloudAlibaba(),
                "io.mainstay.example.alibaba.GreetingsApplication",
                "--server.port=" + port,
                "--spring.cloud.nacos.server-addr=" + address());
    }

    private static void awaitGreetings(SpringProgram caller, int port, String... expected) {
        caller.await(
                "greetings " + List.of(expected),
                () -> {
                    Set<String> received = new HashSet<>();
                    for (int i = 0; i < 4; i++) {
                        received.add(TestHttp.get("http://127.0.0.1:" + port + "/relay").body());
                    }
                    return received.equals(Set.of(expected));
                });
    }

    @Test
    void springCloudAlibabaDiscoversAndRefreshes() throws Exception {
        documents.publish("greetings.yaml", "greeting: hello");
        int one = ReservedPorts.reserve();
        int two = ReservedPorts.reserve();
        SpringProgram first = greetings(one);
        SpringProgram second = greetings(two);
        first.await(
                "its start", () -> first.process().log().contains("Started GreetingsApplication"));
        awaitGreetings(first, one, "hello from " + one, "hello from " + two);
        assertThat(TestHttp.get(node.eurekaUrl() + "apps/GREETINGS").body())
                .contains("" + one, "" + two);
        documents.publish("greetings.yaml", "greeting: 你好");
        awaitGreetings(first, one, "你好 from " + one, "你好 from " + two);
        node.kill();
        node.restart();
        documents.publish("greetings.yaml", "greeting: again");
        awaitGreetings(first, one, "again from " + one, "again from " + two);
        second.process().kill();
        awaitGreetings(first, one, "again from " + one);
    }

    /// Runs with a user of role SERVICE, which may write only Dubbo's metadata.
    @Test
    void dubboCallsProvidersByInterfaceAndByApplication() throws Exception {
        try (NodeProcess secured = NodeProcess.start(home.resolve("node"))) {
            String root =
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString("ADMIN:a-long-password".getBytes(UTF_8));
            for (String role : List.of("ADMIN", "SERVICE")) {
                assertThat(
                                TestHttp.call(
                                                "PUT",
                                                secured.httpUrl() + "/api/v1/users/" + role,
                                                "{\"role\":\"%s\",\"password\":\"a-long-password\"}"
                                                        .formatted(role),
                                                "application/json",
                                                "Authorization",
                                                root)
                                        .status())
                        .isBetween(200, 201);
            }
            String documents = secured.httpUrl() + "/api/v1/documents/";
            String mapping = documents + "mapping/" + GREETER;
            assertThat(
                            TestHttp.call(
                                            "PUT",
                                            mapping,
                                            "{\"content\":\"imported\"}",
                                            "application/json",
                                            "Authorization",
                                            root)
                                    .status())
                    .isBetween(200, 201);
            String address = secured.nacosAddress() + "?username=SERVICE&password=a-long-password";
            SpringProgram one =
                    launch(
                            "DubboGreetings",
                            address,
                            "provide",
                            "one",
                            "" + ReservedPorts.reserve());
            one.awaitReady();
            List<SpringProgram> callers =
                    Stream.of("FORCE_INTERFACE", "FORCE_APPLICATION")
                            .map(discovery -> launch("DubboGreetings", address, "call", discovery))
                            .toList();
            callers.forEach(caller -> awaitLatest(caller, "providers", "[one]"));
            secured.kill();
            secured.restart();
            int secondPort = ReservedPorts.reserve();
            launch("DubboGreetings", address, "provide", "two", "" + secondPort);
            for (SpringProgram caller : callers) {
                awaitLatest(caller, "providers", "[one, two]");
                assertThat(
                                caller.linesAfter("providers").stream()
                                        .dropWhile(line -> !line.equals("[one]")))
                        .noneMatch(line -> line.contains("failed"));
            }
            one.process().kill();
            callers.forEach(caller -> awaitLatest(caller, "providers", "[two]"));
            assertThat(
                            TestHttp.call(
                                            "GET",
                                            mapping,
                                            "",
                                            "application/json",
                                            "Authorization",
                                            root)
                                    .body())
                    .contains("imported,greeter");
            assertThat(
                            TestHttp.call(
                                            "GET",
                                            documents + "dubbo/" + GREETER + ":::provider:greeter",
                                            "",
                                            "application/json",
                                            "Authorization",
                                            root)
                                    .body())
                    .as("the description, which the second provider has replaced")
                    .contains("" + secondPort);
            assertThat(secured.process().log()).doesNotContain("OPERATE on document");
        }
    }

    @Test
    void sentinelAppliesChangedRules() {
        String rules = "[{\"resource\":\"order\",\"grade\":1,\"count\":%d}]";
        documents.publish("SENTINEL_GROUP/orders-flow-rules", rules.formatted(0));
        SpringProgram orders = launch("SentinelOrders", address());
        awaitLatest(orders, "order", "blocked");
        assertThat(orders.linesAfter("order")).containsOnly("blocked");
        documents.publish("SENTINEL_GROUP/orders-flow-rules", rules.formatted(1_000));
        awaitLatest(orders, "order", "passed");
    }

    @Test
    void seataFindsItsCoordinator() {
        documents.publish(
                "SEATA_GROUP/seata.properties", "service.vgroupMapping.orders_tx_group=default");
        SpringProgram orders = launch("SeataThroughNacos", address());
        orders.awaitExit();
        assertThat(orders.linesAfter("transaction"))
                .singleElement()
                .asString()
                .startsWith("Committed 127.0.0.1:" + node.seataPort());
    }
}
