package io.mainstay.it.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.cli.AdminClient;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.migrate.planner.ComposeOverride;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// Starts a node with a plan, its manual steps and the Kafka settings of its Compose override, and uses it as the applications would.
class MigrateFollowedPlanTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int GATEWAY_PORT = ReservedPorts.reserve();

    private static final String KEY = "key-of-this-test";

    /// `database-secret`, encrypted with [#KEY].
    private static final String CIPHER =
            "000102030405060708090a0b0c0d0e0fbdbdbd7116999cf4d5dc87920cb52a16";

    @TempDir static Path directory;
    @AutoClose private static EmbeddedNode node;
    @AutoClose private static Admin admin;
    private static Map<String, Object> kafka;

    @BeforeAll
    static void start() throws IOException {
        int published = ReservedPorts.reserve();
        kafka = Map.of("bootstrap.servers", "127.0.0.1:" + published);
        ShopProject project = new ShopProject(directory.resolve("shop"));
        project.write(
                "compose.yaml",
                "services: {kafka: {image: apache/kafka, ports: ['%d:9092'], environment: {KAFKA_LOG_RETENTION_HOURS: -1}}}"
                        .formatted(published));
        project.module(
                "edge",
                """
                spring.cloud.nacos.discovery.group: retail
                spring.cloud.gateway.routes: [{id: stock, uri: 'lb://stock'}]
                """);
        project.module(
                "settings",
                "spring.profiles.active: native\nencrypt.key: " + KEY,
                "spring-cloud-config-server");
        project.write("settings/src/main/resources/till.yml", "password: '{cipher}" + CIPHER + "'");
        project.plan();
        List<String> settings =
                new ArrayList<>(
                        List.of(
                                "migration.plan=" + project.planFile(),
                                "gateway.port=" + GATEWAY_PORT,
                                "spring-config.port=0"));
        Path keyFile = Files.writeString(directory.resolve("key"), KEY);
        Pattern.compile("-X ([\\w.-]+=\\w+)")
                .matcher(project.section("manualSteps"))
                .results()
                .forEach(
                        option ->
                                settings.add(option.group(1).replace("FILE", keyFile.toString())));
        // Without a container, the listener is on the published port itself.
        String override =
                Files.readString(project.planFile().resolveSibling(ComposeOverride.NAME))
                        .replace(":39092", ":" + published);
        Pattern.compile("MAINSTAY_KAFKA_(\\w+): \"(.*)\"")
                .matcher(override)
                .results()
                .forEach(
                        each ->
                                settings.add(
                                        "kafka."
                                                + each.group(1)
                                                        .toLowerCase(Locale.ROOT)
                                                        .replace('_', '-')
                                                + "="
                                                + each.group(2)));
        node = EmbeddedNode.start(directory, settings.toArray(String[]::new));
        admin = Admin.create(kafka);
    }

    private static String value(ConfigResource.Type type, String name, String key)
            throws Exception {
        ConfigResource resource = new ConfigResource(type, name);
        return admin.describeConfigs(List.of(resource)).all().get().get(resource).get(key).value();
    }

    private static String retention(String topic) throws Exception {
        return value(ConfigResource.Type.TOPIC, topic, "retention.ms");
    }

    @Test
    void newTopicsHaveTheRetentionOfTheOldBroker() throws Exception {
        admin.createTopics(List.of(new NewTopic("declared", 1, (short) 1))).all().get();
        new AdminClient(URI.create(node.httpUrl()), null, null, TIMEOUT)
                .put("/messaging/topics/operated", Map.of());
        try (var producer =
                new KafkaProducer<>(kafka, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("automatic", "entry")).get();
        }
        for (String topic : List.of("declared", "operated", "automatic")) {
            assertThat(retention(topic)).as(topic).isEqualTo("-1");
        }
        assertThat(value(ConfigResource.Type.BROKER, "1", "log.retention.ms")).isEqualTo("-1");
    }

    @Test
    void clientWithoutALoginGetsDecryptedValues() throws Exception {
        assertThat(TestHttp.get(node.addresses().get("spring-config") + "/till/default").body())
                .contains("database-secret");
    }

    @Test
    void ownRetentionWinsUntilItIsReset() throws Exception {
        admin.createTopics(
                        List.of(
                                new NewTopic("short", 1, (short) 1)
                                        .configs(Map.of("retention.ms", "1000"))))
                .all()
                .get();
        assertThat(retention("short")).isEqualTo("1000");
        AlterConfigOp reset =
                new AlterConfigOp(
                        new ConfigEntry("retention.ms", null), AlterConfigOp.OpType.DELETE);
        admin.incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.TOPIC, "short"),
                                List.of(reset)))
                .all()
                .get();
        assertThat(retention("short")).isEqualTo("-1");
    }

    @Test
    void invalidTopicDefaultsAreRejectedByName() {
        for (String entry :
                List.of(
                        "retention.days=1",
                        "retention.ms=long",
                        "compact",
                        "retention.ms=1,retention.ms=2")) {
            assertThatThrownBy(
                            () ->
                                    ConfigLoader.resolve(
                                            null, Map.of("kafka.topic-defaults", entry), Map.of()))
                    .hasMessageContainingAll("kafka.topic-defaults", entry.split("=", 2)[0]);
        }
    }

    @Test
    void routeReachesTheServiceInTheGroupOfTheGateway() throws Exception {
        HttpServer other = register("RETAIL", 202);
        HttpServer stock = register("retail", 204);
        try {
            String url = "http://127.0.0.1:" + GATEWAY_PORT + "/1";
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> {
                                var response = TestHttp.get(url);
                                assertThat(response.status()).as(response.body()).isEqualTo(204);
                            });
            for (int i = 0; i < 20; i++) {
                assertThat(TestHttp.get(url).status()).isEqualTo(204);
            }
        } finally {
            stock.stop(0);
            other.stop(0);
        }
    }

    private static HttpServer register(String group, int status) throws Exception {
        HttpServer stock =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        stock.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(status, -1);
                    exchange.close();
                });
        stock.start();
        String instance =
                "http://%s/nacos/v1/ns/instance?serviceName=stock&groupName=%s&ip=127.0.0.1&port=%d"
                        .formatted(node.nacosAddress(), group, stock.getAddress().getPort());
        assertThat(TestHttp.call("POST", instance, "").status()).isEqualTo(200);
        return stock;
    }
}
