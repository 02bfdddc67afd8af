package io.mainstay.it.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CaTrustLoader;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.head.base.UserWarningFile;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.nacos.NacosClientVersion;
import io.mainstay.it.nacos.StockNacosClient;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.node.AdminUserBootstrap;
import io.mainstay.testkit.TestCertificate;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Applies the plan of a small system to a node, and connects as its applications would.
class MigrateApplyTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ADMIN_PASSWORD = "a-password-of-some-length";

    @TempDir Path directory;

    @Test
    void applySetsUpARunningNodeAndCanBeRepeated() throws Exception {
        ShopProject shop = ShopProject.copyTo(directory);
        CliRunner.Result first;
        try (EmbeddedNode node = EmbeddedNode.start(directory, "gateway.port=0")) {
            String server = "--server=" + node.httpUrl();
            assertThat(shop.migrate(server, "--apply").exitCode()).isEqualTo(ExitCode.USAGE);
            first = shop.migrate(server, "--apply", "--allow-weak-passwords");
            assertThat(first.exitCode()).as(first.toString()).isEqualTo(ExitCode.CONFLICT);
            assertThat(first.out().lines().filter(line -> line.startsWith("differs")))
                    .as("the settings of broker.conf need a restart")
                    .hasSize(2)
                    .allMatch(line -> line.contains("rocketmq."));
            assertRedisAndAmqpLogins(node);
        }
        try (EmbeddedNode node = EmbeddedNode.start(directory, "gateway.port=0")) {
            String server = "--server=" + node.httpUrl();
            try (StockNacosClient nacos =
                    StockNacosClient.config(
                            NacosClientVersion.V2, node.nacosAddress(), "namespace=shop")) {
                assertThat(nacos.get("orders-dev.yaml", "SHOP"))
                        .isEqualTo(shop.contents().get("documents/orders/orders-dev.yaml"));
            }

            AdminClient admin =
                    new AdminClient(URI.create(node.httpUrl()), null, null, TIMEOUT)
                            .withLogin("admin", first.err().strip().replaceFirst(".* ", ""));
            String token =
                    "--token="
                            + CliJson.member(admin.put("/users/admin/tokens/test", null), "token");
            String[] again = {server, token, "--apply", "--allow-weak-passwords", "-o", "json"};
            assertThat(shop.migrate(again).out())
                    .contains("UNCHANGED")
                    .doesNotContain("CREATED", "UPDATED", "DIFFERS");

            Path weak = directory.resolve("data").resolve(UserWarningFile.WEAK_PASSWORDS.file());
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(weak).hasContent("default"));
            assertThatThrownBy(() -> admin.put("/users/default", Map.of("password", "short")))
                    .isInstanceOf(CliException.class);
            admin.put("/users/default", Map.of("password", "a-better-password"));
            await().atMost(TIMEOUT).until(() -> !Files.exists(weak));

            shop.replace("documents/orders/orders-dev.yaml", "host: rabbit", "host: rabbitmq");
            admin.delete("/gateway/routes/orders");
            assertThat(
                            shop.migrate(
                                            server,
                                            token,
                                            "--apply",
                                            "--allow-weak-passwords",
                                            "--settings-only")
                                    .exitCode())
                    .isZero();
            CliRunner.Result differing = shop.migrate(again);
            assertThat(differing.exitCode()).isEqualTo(ExitCode.CONFLICT);
            assertThat(differing.out().split("DIFFERS", -1))
                    .as("user, document and route")
                    .hasSize(4);
            shop.migrate(server, token, "--apply", "--allow-weak-passwords", "--overwrite");
            assertThat(admin.get("/documents/SHOP/orders-dev.yaml?namespace=shop").toString())
                    .contains("host: rabbitmq");
        }
    }

    @Test
    void laterPlansKeepPoliciesAndEarlierClients() throws Exception {
        ShopProject cache = new ShopProject(directory.resolve("cache"));
        cache.write("a/src/main/resources/application.yml", "spring.data.redis.host: localhost");
        ShopProject queues = new ShopProject(directory.resolve("queues"));
        queues.write(
                "definitions.json",
"""
{"queues": [{"name": "q", "vhost": "/"}],
 "policies": [{"vhost": "/", "name": "p", "pattern": "q", "definition": {"max-length": 1000}}]}
""");
        try (EmbeddedNode node = EmbeddedNode.start(directory);
                Jedis redis =
                        new Jedis(node.address(), node.redisPort(), (int) TIMEOUT.toMillis())) {
            String server = "--server=" + node.httpUrl();
            assertThat(cache.migrate(server, "--apply").exitCode()).isZero();
            AdminClient admin =
                    new AdminClient(URI.create(node.httpUrl()), null, null, TIMEOUT)
                            .withLogin(
                                    "admin",
                                    queues.migrate(server, "--apply")
                                            .err()
                                            .strip()
                                            .replaceFirst(".* ", ""));
            redis.disconnect();
            assertThat(redis.set("cart", "full")).isEqualTo("OK");

            String token =
                    "--token="
                            + CliJson.member(admin.put("/users/admin/tokens/test", null), "token");
            assertThat(queues.migrate(server, token, "--apply").out())
                    .contains("unchanged policy p");
            queues.replace("definitions.json", "1000", "2");
            assertThat(queues.migrate(server, token, "--apply").exitCode())
                    .isEqualTo(ExitCode.CONFLICT);
            assertThat(admin.get("/messaging/definitions").toString()).contains("max-length=1000");
            queues.migrate(server, token, "--apply", "--overwrite");
            assertThat(admin.get("/messaging/definitions").toString()).contains("max-length=2");
        }
    }

    @Test
    void nodeWithTlsAppliesAPlanOnceBeforeItIsReady() throws Exception {
        ShopProject shop = ShopProject.copyTo(directory);
        shop.replace(
                "compose.yaml",
                "4-management",
                "4\n    volumes: [./definitions.json:/etc/definitions.json]");
        shop.write(
                "definitions.json",
                """
        {"users": [{"name": "orders", "password": "orders-queue-secret", "tags": []}],
         "permissions": [{"user": "orders", "vhost": "/shop", "configure": "paid", "write": "", "read": ""}]}
        """);
        shop.write(
                "billing/src/main/resources/application.yml",
                "rocketmq: {name-server: broker, producer: {access-key: billing, secret-key: signing-secret}}");
        shop.plan();
        AdminUserBootstrap.create(
                ConfigLoader.load(
                        null,
                        Map.of(
                                "data.dir",
                                directory.resolve("data").toString(),
                                "journal.segment-bytes",
                                "16MiB"),
                        Map.of()),
                "admin",
                ADMIN_PASSWORD,
                false);
        TestCertificate certificate = TestCertificate.create(directory, "EC");
        String[] settings = {
            "migration.plan=" + shop.planFile(),
            "gateway.port=0",
            "gateway-tls.port=0",
            "tls.certificate=" + certificate.certificate(),
            "tls.key=" + certificate.key()
        };

        try (EmbeddedNode node = EmbeddedNode.start(directory, settings)) {
            assertRedisAndAmqpLogins(node);
            AdminClient admin = admin(node, certificate);
            assertThat(CliJson.list(admin.get("/users/admin"), "tokens")).isEmpty();
            assertThat(CliJson.list(admin.get("/access-keys"), "items")).hasSize(1);
            assertThat(
                            CliJson.member(
                                    admin.get("/messaging/permissions/orders?vhost=%2Fshop"),
                                    "configure"))
                    .isEqualTo("paid");
            admin.delete("/users/default");
            admin.put("/access", Map.of("close", List.of("nacos")));
        }
        // As on a node that replaces this one.
        Files.delete(directory.resolve("data/applied-plan.txt"));
        try (EmbeddedNode node = EmbeddedNode.start(directory, settings)) {
            AdminClient admin = admin(node, certificate);
            assertThat(CliJson.list(admin.get("/users"), "items")).hasSize(3);
            assertThat(CliJson.list(admin.get("/access"), "networks")).isEmpty();
        }
    }

    private static AdminClient admin(EmbeddedNode node, TestCertificate certificate) {
        return new AdminClient(
                        URI.create(node.httpUrl()),
                        null,
                        CaTrustLoader.load("--ca", certificate.certificate().toString()),
                        TIMEOUT)
                .withLogin("admin", ADMIN_PASSWORD);
    }

    private static void assertRedisAndAmqpLogins(EmbeddedNode node) throws Exception {
        try (Jedis redis = new Jedis(node.address(), node.redisPort(), (int) TIMEOUT.toMillis())) {
            assertThatThrownBy(() -> redis.get("cart")).hasMessageContaining("NOAUTH");
            redis.auth("123456");
            assertThat(redis.set("cart", "full")).isEqualTo("OK");
            assertThat(redis.configGet("*"))
                    .containsEntry("notify-keyspace-events", "xE")
                    .containsEntry("maxmemory", "8388608")
                    .containsEntry("maxmemory-policy", "allkeys-lru");
        }
        ConnectionFactory rabbit = new ConnectionFactory();
        rabbit.setUri(
                "amqp://orders:orders-queue-secret@127.0.0.1:" + node.amqpPort() + "/%2Fshop");
        try (Connection connection = rabbit.newConnection()) {
            connection.createChannel().queueDeclare("paid", true, false, false, Map.of());
        }
    }
}
