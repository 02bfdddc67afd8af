package io.mainstay.it.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.configuration.GitServer;
import io.mainstay.server.config.ConfigException;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.ResolvedConfig;
import io.mainstay.server.config.StoredSettings;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// `migrate --apply` changes the listeners and settings of running nodes.
class MigrateSettingsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir Path directory;

    @Test
    void configServerMovesToAllNodesWithoutARestart() throws Exception {
        try (GitServer git = new GitServer(directory.resolve("repository"));
                TestCluster<EmbeddedNode> cluster =
                        TestCluster.embedded(directory, 3, "spring-config.port=0")) {
            git.commit("shop.yml", "a: 1");
            ShopProject project = new ShopProject(directory.resolve("project"));
            project.write(
                    "config/pom.xml",
                    "<project><artifactId>config</artifactId><dependencies><dependency><artifactId>spring-cloud-config-server</artifactId></dependency></dependencies></project>");
            project.write(
                    "config/src/main/resources/application.yml",
                    "spring.cloud.config.server.git: {uri: '%s', username: ann, password: s3cret}"
                            .formatted(git.uri()));
            String[] apply = {"--server=" + cluster.node(2).httpUrl(), "--apply"};
            CliRunner.Result first = project.migrate(apply);
            assertThat(first.exitCode()).as(first.toString()).isZero();
            assertThat(first.out()).doesNotContain("s3cret");
            for (EmbeddedNode node : cluster.nodes()) {
                String url = node.addresses().get("spring-config") + "/shop-default.properties";
                assertThat(TestHttp.get(url).body()).isEqualTo("a: 1");
            }
            assertThat(project.migrate(apply).out())
                    .contains("unchanged")
                    .doesNotContain("updated");

            cluster.awaitHealth();
            cluster.stop(3);
            assertThat(store(cluster.node(1), "", "spring-config.enabled", "true"))
                    .containsExactlyInAnyOrder("UNCHANGED", "UNCHANGED", "FAILED");
        }
    }

    @Test
    void busAndRegistrationsAreStoredAndWorkAfterARestart() throws Exception {
        ShopProject project = new ShopProject(directory.resolve("project"));
        String bus = "spring-cloud-starter-bus-amqp";
        project.module(
                "settings", "spring.profiles.active: native", "spring-cloud-config-server", bus);
        project.write("settings/src/main/resources/config/till.yml", "a: 1");
        project.module(
                "till",
                """
                spring.rabbitmq.host: localhost
                spring.cloud.config.discovery: {enabled: true, service-id: settings}
                seata:
                  tx-service-group: sales
                  service.vgroup-mapping.sales: east
                  registry: {type: eureka, eureka.service-url: 'http://localhost:8761/eureka'}
                """,
                bus);
        String[] own = {"spring-config.port=0", "spring-config.advertised-host=127.0.0.1"};
        try (EmbeddedNode node = EmbeddedNode.start(directory, own)) {
            CliRunner.Result result = project.migrate("--server=" + node.httpUrl(), "--apply");
            assertThat(result.exitCode()).as(result.toString()).isEqualTo(ExitCode.CONFLICT);
            await().atMost(TIMEOUT)
                    .until(
                            () ->
                                    admin(node)
                                            .get("/overview")
                                            .toString()
                                            .contains("settings-pending"));
            assertThatThrownBy(() -> store(node, "", "spring-config.advertised-host", "a"))
                    .hasMessageContaining("spring-config.advertised-host");
            assertThat(store(node, "?overwrite=true", "seata.registry.types", "other"))
                    .containsExactly("FAILED");
        }
        try (EmbeddedNode node = EmbeddedNode.start(directory, own)) {
            CliRunner.Result result = project.migrate("--server=" + node.httpUrl(), "--apply");
            assertThat(result.exitCode()).as(result.toString()).isZero();
            assertThat(store(node, "", "spring-config.bus-destination", "springCloudBus"))
                    .containsExactly("UNCHANGED");
            for (String service : List.of("SETTINGS", "EAST")) {
                await().atMost(TIMEOUT)
                        .until(
                                () ->
                                        TestHttp.get(node.eurekaUrl() + "apps/" + service).status()
                                                == 200);
            }
        }
    }

    @Test
    void failedMirrorIsReportedAndServesNoEmptyConfiguration() throws Exception {
        try (GitServer git = new GitServer(directory.resolve("repository"));
                EmbeddedNode node =
                        EmbeddedNode.start(
                                directory, "spring-config.enabled=true", "spring-config.port=0")) {
            await().atMost(TIMEOUT)
                    .until(
                            () ->
                                    store(node, "", "documents.git.uri", git.uri())
                                            .contains("FAILED"));
            assertThat(
                            TestHttp.get(node.addresses().get("spring-config") + "/shop/default")
                                    .status())
                    .isEqualTo(503);
        }
    }

    @Test
    void portInUseKeepsNoNodeFromStarting() throws Exception {
        ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        try (other) {
            String port = "spring-config.port=" + other.getLocalPort();
            try (EmbeddedNode node = EmbeddedNode.start(directory, port)) {
                assertThat(store(node, "", "spring-config.enabled", "true"))
                        .containsExactly("FAILED");
            }
            try (EmbeddedNode node = EmbeddedNode.start(directory, port)) {
                await().atMost(TIMEOUT)
                        .until(
                                () ->
                                        admin(node)
                                                .get("/overview")
                                                .toString()
                                                .contains("settings-pending"));
                other.close();
                await().atMost(TIMEOUT)
                        .until(
                                () ->
                                        store(node, "", "spring-config.enabled", "true")
                                                .contains("APPLIED"));
                assertThat(
                                TestHttp.get(
                                                node.addresses().get("spring-config")
                                                        + "/shop/default")
                                        .status())
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void storedSettingsAreValidatedAndYieldToTheOperator() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(directory, "amqp.channel-max=9")) {
            assertThatThrownBy(() -> store(node, "", "gateway.static-root", "/"))
                    .hasMessageContaining("gateway.static-root");
            assertThatThrownBy(() -> store(node, "", "kafka.partitions", "many"))
                    .hasMessageContaining("kafka.partitions");
            assertThat(store(node, "", "documents.git.username", "ann")).containsExactly("FAILED");
            assertThat(store(node, "", "amqp.channel-max", "7")).containsExactly("OVERRIDDEN");
            assertThat(
                            store(
                                    node,
                                    "",
                                    "kafka.partitions",
                                    resolve(Map.of()).text("kafka.partitions")))
                    .containsExactly("UNCHANGED");
            assertThat(store(node, "", "kafka.partitions", "6")).containsExactly("FAILED");
            assertThat(store(node, "?overwrite=true", "kafka.partitions", "6"))
                    .containsExactly("PENDING");
        }
        assertThat(StoredSettings.read(resolve(Map.of())))
                .isEqualTo(Map.of("kafka.partitions", "6"));
        assertThat(resolve(Map.of()).text("kafka.partitions")).isEqualTo("6");
        assertThat(resolve(Map.of("kafka.partitions", "2")).text("kafka.partitions"))
                .isEqualTo("2");
    }

    @Test
    void storedPasswordStaysTextAndBelongsToItsRepository() throws Exception {
        String password = " a\"b\\c\nbind: ${x} #\u0085密😀 ";
        try (GitServer git = new GitServer(directory.resolve("repository"));
                EmbeddedNode node = EmbeddedNode.start(directory)) {
            admin(node)
                    .post(
                            "/cluster/settings",
                            Map.of(
                                    "settings",
                                    Map.of(
                                            "documents.git.uri",
                                            git.uri(),
                                            "documents.git.username",
                                            "ann",
                                            "documents.git.password",
                                            password)));
            assertThat(resolve(Map.of()).text("documents.git.password")).isEqualTo(password);
            assertThat(
                            resolve(Map.of("documents.git.uri", git.uri() + "2"))
                                    .text("documents.git.password"))
                    .isEmpty();
            store(node, "?overwrite=true", "documents.git.uri", git.uri() + "2");
            assertThat(resolve(Map.of()).text("documents.git.password")).isEmpty();
        }
    }

    private ResolvedConfig resolve(Map<String, String> flags) throws ConfigException {
        return ConfigLoader.resolve(
                null, flags, Map.of("MAINSTAY_DATA_DIR", directory.resolve("data").toString()));
    }

    /// Returns the state of the key on each node.
    private static List<Object> store(EmbeddedNode node, String query, String key, String value) {
        Object response =
                admin(node)
                        .post("/cluster/settings" + query, Map.of("settings", Map.of(key, value)));
        return CliJson.list(response, "items").stream()
                .map(item -> CliJson.member(item, "state"))
                .toList();
    }

    private static AdminClient admin(EmbeddedNode node) {
        return new AdminClient(URI.create(node.httpUrl()), null, null, TIMEOUT);
    }
}
