package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.PASSWORD;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Runs the commands of `docs/guides/require-logins.md` while clients without credentials keep working.
@LongTest
@Timeout(600)
class RequireLoginsTest {
    private static final List<String> LISTENERS =
            List.of("eureka", "amqp", "kafka", "redis", "zookeeper");

    @TempDir Path directory;

    private interface Request {
        void send() throws Exception;
    }

    @Test
    void clientsWorkUntilTheirNetworkIsClosedAndThenShowInTheStatus() throws Exception {
        String guide =
                Files.readString(
                        Path.of(
                                System.getProperty("mainstay.root", ".."),
                                "docs/guides/require-logins.md"));
        List<String> commands =
                guide.lines()
                        .map(String::strip)
                        .filter(line -> line.startsWith("mainstay "))
                        .toList();
        ZKClientConfig withoutSasl = new ZKClientConfig();
        withoutSasl.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        try (EmbeddedNode node = EmbeddedNode.start(directory.resolve("node"));
                Admin kafka =
                        Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort()));
                ZooKeeper zooKeeper =
                        new ZooKeeper(
                                "127.0.0.1:" + node.zooKeeperPort(),
                                40_000,
                                _ -> {},
                                withoutSasl)) {
            Map<String, Request> clients =
                    Map.of(
                            "eureka",
                                    () ->
                                            assertThat(
                                                            TestHttp.get(node.eurekaUrl() + "apps")
                                                                    .status())
                                                    .isEqualTo(200),
                            "amqp",
                                    () ->
                                            LoggedInClients.amqp(
                                                            node.amqpPort(), "guest", "guest", "/")
                                                    .close(),
                            "kafka",
                                    () ->
                                            kafka.listTopics(
                                                            new ListTopicsOptions()
                                                                    .timeoutMs(10_000))
                                                    .names()
                                                    .get(),
                            "zookeeper", () -> zooKeeper.getChildren("/", false),
                            "redis",
                                    () -> {
                                        try (Jedis redis =
                                                new Jedis("127.0.0.1", node.redisPort())) {
                                            redis.incr("a");
                                        }
                                    });
            Conditions.await("a session", DEADLINE, () -> zooKeeper.getState().isConnected());
            int close =
                    commands.stream()
                            .map(line -> line.startsWith("mainstay access close"))
                            .toList()
                            .indexOf(true);
            for (String command : commands.subList(0, close)) {
                CliRunner.Result result = run(node, command);
                assertThat(result.exitCode()).as("%s: %s", command, result).isZero();
                for (Request client : clients.values()) {
                    client.send();
                }
            }
            assertThat(anonymousListeners(node)).containsAll(LISTENERS);
            LoggedInClients.amqp(node.amqpPort(), "shop", PASSWORD, "/").close();
            assertThat(run(node, "mainstay status --strict").exitCode()).isZero();

            assertThat(run(node, commands.get(close) + " --yes").exitCode()).isZero();
            for (String listener : LISTENERS) {
                Conditions.await(
                        listener + " in the status",
                        DEADLINE,
                        () -> {
                            assertThatThrownBy(clients.get(listener)::send);
                            // Another application at the same address.
                            LoggedInClients.amqp(node.amqpPort(), "shop", PASSWORD, "/").close();
                            return TestHttp.call(
                                            "GET",
                                            node.httpUrl() + "/api/v1/overview",
                                            "",
                                            "application/json",
                                            "Authorization",
                                            SecuredNode.basic("admin"))
                                    .body()
                                    .contains(listener + " from 127.0.0.1");
                        });
            }
            CliRunner.Result status = run(node, "mainstay status --strict");
            assertThat(status.exitCode()).isNotZero();
            assertThat(status.out()).contains("Clients cannot log in");
        }
    }

    private List<String> anonymousListeners(EmbeddedNode node) throws Exception {
        return CliJson.list(
                        CliJson.parse(run(node, "mainstay access show -o json").out()), "clients")
                .stream()
                .map(client -> String.valueOf(CliJson.member(client, "listener")))
                .toList();
    }

    /// A node without users ignores the credentials.
    private CliRunner.Result run(EmbeddedNode node, String command) throws Exception {
        return new CliRunner(directory)
                .run(
                        Map.of(
                                "MAINSTAY_SERVER",
                                node.httpUrl(),
                                "MAINSTAY_USER",
                                "admin",
                                "MAINSTAY_PASSWORD",
                                PASSWORD,
                                "MAINSTAY_NEW_PASSWORD",
                                PASSWORD),
                        command.replace("'", "").substring("mainstay ".length()).split(" +"));
    }
}
