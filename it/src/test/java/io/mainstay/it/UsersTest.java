package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.platform.sim.TestScale;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.DemoServiceProcess;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Tests a real node with users: CLI commands, stock clients, restarts and kills.
@LongTest
@Tag("access")
class UsersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int ROUNDS = TestScale.of(1, 10, 50);

    @TempDir Path directory;

    private static String basic(String user, String password) {
        return "Basic "
                + Base64.getEncoder()
                        .encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    private static int status(String url, String authorization) throws Exception {
        return TestHttp.call("GET", url, "", "application/json", "Authorization", authorization)
                .status();
    }

    @Test
    void firstUserIsAddedOnARunningNodeAndAllUsersSurviveARestart() throws Exception {
        CliRunner program = new CliRunner(directory);
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"))) {
            String overview = node.httpUrl() + "/api/v1/overview";
            Map<String, String> env = Map.of("MAINSTAY_SERVER", node.httpUrl());
            assertThat(TestHttp.get(overview).status()).isEqualTo(200);

            CliRunner.Result first = program.run(env, "user", "add", "root");
            assertThat(first.exitCode()).as(first.err()).isZero();
            String password = first.valueAfter("Password, shown this once:");
            assertThat(TestHttp.get(overview).status()).isEqualTo(401);
            assertThat(TestHttp.get(node.eurekaUrl() + "apps/").status()).isEqualTo(401);
            assertThat(program.run(env, "user", "list").exitCode()).isEqualTo(4);

            Map<String, String> root =
                    Map.of(
                            "MAINSTAY_SERVER",
                            node.httpUrl(),
                            "MAINSTAY_USER",
                            "root",
                            "MAINSTAY_PASSWORD",
                            password);
            CliRunner.Result token = program.run(root, "user", "token", "add", "root", "ci");
            String bearer = "Bearer " + token.valueAfter("Token, shown this once:");
            assertThat(status(overview, bearer)).isEqualTo(200);
            assertThat(program.run(root, "user", "add", "ann", "--role", "viewer").exitCode())
                    .isZero();

            assertThat(node.terminate()).isTrue();
            node.restart();

            assertThat(TestHttp.get(overview).status()).isEqualTo(401);
            assertThat(status(overview, basic("root", password))).isEqualTo(200);
            assertThat(status(overview, bearer)).isEqualTo(200);
            assertThat(program.run(root, "user", "list").out())
                    .contains("root  ADMIN   all")
                    .contains("ann   VIEWER  all");
            // No secret is in the log or in the data.
            assertThat(node.process().log()).doesNotContain(password, bearer.substring(7));
        }
    }

    @Test
    void stockClientsSeeWhatTheCredentialsOfTheirUrlAllowAndARestartKeepsThat() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"))) {
            String root = basic("root", "root password");
            String users = node.httpUrl() + "/api/v1/users/";
            TestHttp.call("PUT", users + "root", "{\"password\":\"root password\"}");
            assertThat(addService(node, "shop", "")).isEqualTo(201);
            for (String team : Set.of("team-a", "team-b")) {
                assertThat(addService(node, team, ",\"namespaces\":[\"" + team + "\"]"))
                        .isEqualTo(201);
            }
            try (DemoServiceProcess inventory =
                            launch(node.eurekaUrl("shop", "shop-password"), "inventory");
                    DemoServiceProcess payment =
                            launch(teamUrl(node, "team-a", "team-a"), "payment");
                    DemoServiceProcess thief = launch(node.eurekaUrl("shop", "wrong"), "thief");
                    DemoServiceProcess stranger =
                            launch(teamUrl(node, "team-a", "team-b"), "stranger")) {
                for (DemoServiceProcess one : List.of(inventory, payment, thief, stranger)) {
                    one.awaitStarted();
                }
                assertEachSeesOnlyItsNamespace(inventory, payment);
                Conditions.await(
                        "the client with a wrong password to be refused",
                        TIMEOUT,
                        () -> thief.process().log().contains("401"));
                Conditions.await(
                        "the user of another namespace to be refused",
                        TIMEOUT,
                        () -> stranger.process().log().contains("403"));
                assertThat(thief.visibleInstances()).isEmpty();
                assertThat(stranger.visibleInstances()).isEmpty();
                for (String outside : List.of("/ns/team-b/eureka/", "/eureka/")) {
                    String url = node.eurekaUrl().replace("/eureka/", outside) + "apps/";
                    assertThat(status(url, basic("team-a", "team-a-password"))).isEqualTo(403);
                }

                // Heartbeats continue after a restart, although the node has no cached passwords
                // then.
                node.kill();
                node.restart();
                for (String path : List.of("INVENTORY", "PAYMENT?namespace=team-a")) {
                    String service = node.httpUrl() + "/api/v1/registry/services/" + path;
                    Conditions.await(
                            "a beat after the restart for " + path,
                            TIMEOUT,
                            () ->
                                    TestHttp.call(
                                                    "GET",
                                                    service,
                                                    "",
                                                    "application/json",
                                                    "Authorization",
                                                    root)
                                            .body()
                                            .matches(".*\"beats\":[1-9].*"));
                }
                String apps = node.eurekaUrl().replace("/eureka/", "/ns/team-a/eureka/") + "apps/";
                assertThat(status(apps + "PAYMENT", basic("team-a", "team-a-password")))
                        .isEqualTo(200);
                for (String name : List.of("INVENTORY", "STRANGER", "THIEF")) {
                    assertThat(status(apps + name, basic("team-a", "team-a-password")))
                            .as(name)
                            .isEqualTo(404);
                }
                assertThat(status(apps, basic("team-b", "team-b-password"))).isEqualTo(403);
                assertEachSeesOnlyItsNamespace(inventory, payment);
                assertThat(node.process().log()).doesNotContain("shop-password", "team-a-password");
            }
        }
    }

    private static int addService(NodeProcess node, String name, String more) throws Exception {
        return TestHttp.call(
                        "PUT",
                        node.httpUrl() + "/api/v1/users/" + name,
                        "{\"role\":\"SERVICE\",\"password\":\"%s-password\"%s}"
                                .formatted(name, more),
                        "application/json",
                        "Authorization",
                        basic("root", "root password"))
                .status();
    }

    private static void assertEachSeesOnlyItsNamespace(
            DemoServiceProcess inventory, DemoServiceProcess payment) {
        Conditions.await(
                "each client to see itself and nobody else",
                TIMEOUT,
                () ->
                        inventory.visibleInstances().equals(Set.of(inventory.id()))
                                && payment.visibleInstances().equals(Set.of(payment.id())));
    }

    private static String teamUrl(NodeProcess node, String namespace, String user) {
        return node.eurekaUrl(user, user + "-password")
                .replace("/eureka/", "/ns/" + namespace + "/eureka/");
    }

    private DemoServiceProcess launch(String eurekaUrl, String name) {
        return DemoServiceProcess.launch(
                JavaProcess.sameJava(), ExamplePaths.demoService(), directory, name, eurekaUrl);
    }

    @Test
    void anAcknowledgedUserSurvivesAKill() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory.resolve("node"))) {
            String users = node.httpUrl() + "/api/v1/users/";
            String root = basic("root", "password of u0");
            for (int round = 0; round < ROUNDS; round++) {
                String name = round == 0 ? "root" : "u" + round;
                String body = "{\"role\":\"ADMIN\",\"password\":\"password of u" + round + "\"}";
                int response =
                        TestHttp.call(
                                        "PUT",
                                        users + name,
                                        body,
                                        "application/json",
                                        "Authorization",
                                        root)
                                .status();
                node.kill();
                assertThat(response).isEqualTo(201);
                node.restart();
                String credentials = basic(name, "password of u" + round);
                assertThat(status(users + name, credentials)).as(name).isEqualTo(200);
                assertThat(TestHttp.get(users + name).status()).isEqualTo(401);
            }
        }
    }

    @Test
    void externallyReachableNodeStartsOnlyWithUsers() throws Exception {
        CliRunner program = new CliRunner(directory);
        Path home = directory.resolve("node");
        String data = home.resolve("data").toString();
        CliRunner.Result refused =
                program.run(
                        Map.of(),
                        "start",
                        "--data",
                        data,
                        "-X",
                        "bind=0.0.0.0",
                        "-X",
                        "http.port=0",
                        "-X",
                        "eureka.port=0",
                        "-X",
                        "grpc.port=0",
                        "-X",
                        "amqp.port=0",
                        "-X",
                        "rabbitmq.port=0",
                        "-X",
                        "rabbitmq-metrics.port=0",
                        "-X",
                        "dtm.port=0",
                        "-X",
                        "dtm-grpc.port=0",
                        "-X",
                        "kafka.port=0",
                        "-X",
                        "redis.port=0",
                        "-X",
                        "redis-sentinel.port=0",
                        "-X",
                        "seata.port=0",
                        "-X",
                        "nacos.port=0");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err())
                .contains("mainstay: bind is 0.0.0.0")
                .contains("run 'mainstay user init --data " + data + "'");

        CliRunner.Result made = program.run(Map.of(), "user", "init", "--data", data);
        assertThat(made.exitCode()).as(made.err()).isZero();
        String password = made.valueAfter("Password, shown this once:");
        assertThat(program.run(Map.of(), "user", "init", "--data", data).exitCode()).isEqualTo(6);
        assertThat(program.run(Map.of(), "user", "init", "--if-none", "--data", data).exitCode())
                .isZero();

        try (NodeProcess node = NodeProcess.start(home, "bind=0.0.0.0")) {
            String overview = node.httpUrl() + "/api/v1/overview";
            assertThat(TestHttp.get(overview).status()).isEqualTo(401);
            assertThat(TestHttp.get(node.eurekaUrl() + "apps/").status()).isEqualTo(401);
            assertThat(status(overview, basic("admin", password))).isEqualTo(200);
            assertThat(status(node.eurekaUrl() + "apps/", basic("admin", password))).isEqualTo(200);
            var browser =
                    TestHttp.call(
                            "GET",
                            node.eurekaUrl(),
                            "",
                            "text/html",
                            "Authorization",
                            basic("admin", password));
            assertThat(browser.status()).isEqualTo(302);
            assertThat(
                            TestHttp.call(
                                            "DELETE",
                                            node.httpUrl() + "/api/v1/users/admin",
                                            "",
                                            "application/json",
                                            "Authorization",
                                            basic("admin", password))
                                    .status())
                    .isEqualTo(409);
            assertThat(node.process().log()).contains("clear text").doesNotContain(password);

            CliRunner.Result running =
                    program.run(Map.of(), "user", "init", "--reset", "--data", data);
            assertThat(running.err()).contains("Another node is running on the data directory");
        }
        // The owner of the data directory can regain access.
        String given = "a password of my own";
        CliRunner.Result reset =
                program.run(
                        Map.of("MAINSTAY_NEW_PASSWORD", given),
                        "user",
                        "init",
                        "--reset",
                        "--data",
                        data);
        assertThat(reset.exitCode()).as(reset.err()).isZero();
        assertThat(reset.out()).doesNotContain(given);
        try (NodeProcess node = NodeProcess.start(home)) {
            String overview = node.httpUrl() + "/api/v1/overview";
            assertThat(status(overview, basic("admin", password))).isEqualTo(401);
            assertThat(status(overview, basic("admin", given))).isEqualTo(200);
        }
    }
}
