package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.PASSWORD;
import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mainstay.it.CliRunner;
import io.mainstay.it.redis.RawRedisSocket;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.Socket;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Tests the changes of access that [MarkerTest] does not: opening, writing and reporting.
class SafeDefaultsTest {

    @TempDir private static Path directory;
    @AutoClose private static SecuredNode node;

    @BeforeAll
    static void start() throws Exception {
        node =
                new SecuredNode(
                        directory.resolve("data"),
                        Map.of(
                                "kafka.listeners",
                                "INSIDE://127.0.0.1:%d,OUTSIDE://127.0.0.1:%d"
                                        .formatted(
                                                ReservedPorts.reserve(), ReservedPorts.reserve()),
                                "kafka.listener-security",
                                "INSIDE:PLAINTEXT,OUTSIDE:SASL_PLAINTEXT"));
        node.createUser("operator", "OPERATOR");
        node.createUser("service", "SERVICE");
    }

    private static String cli(String line) throws Exception {
        var result =
                new CliRunner(directory)
                        .run(
                                Map.of(
                                        "MAINSTAY_SERVER",
                                        node.url("http", ""),
                                        "MAINSTAY_USER",
                                        ROOT,
                                        "MAINSTAY_PASSWORD",
                                        PASSWORD),
                                line.split(" "));
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out() + result.err();
    }

    private static int readStatus(String topic) throws Exception {
        return node.http(
                        "operator",
                        "http",
                        "GET",
                        "/api/v1/messaging/topics/" + topic + "/partitions/0/records",
                        "")
                .status();
    }

    @Test
    void revokedTopicStaysClosedUntilAnAdminOpensIt() throws Exception {
        AclBinding acl = AccessProbes.allowRead("operator", ResourceType.TOPIC, "cards");
        try (Admin admin = node.kafkaAdmin(ROOT)) {
            admin.createTopics(List.of(new NewTopic("cards", 1, (short) 1))).all().get();
            admin.createAcls(List.of(acl)).all().get();
            assertThat(readStatus("cards")).isEqualTo(200);
            admin.deleteAcls(List.of(acl.toFilter())).all().get();
        }
        assertThat(readStatus("cards")).isEqualTo(403);
        assertThat(cli("acl closed")).contains("cards");

        cli("acl open cards");

        assertThat(readStatus("cards")).isEqualTo(200);
        assertThat(cli("acl closed")).doesNotContain("cards");
    }

    /// No other test of this class has dead letters, so the node has not looked for old ones yet.
    @Test
    void deadLettersOfAnEarlierReleaseAreProtectedUntilTheirTopicIsDeleted() throws Exception {
        try (Admin admin = node.kafkaAdmin(ROOT);
                KafkaProducer<String, String> producer = node.producer(ROOT)) {
            admin.createAcls(
                            List.of(
                                    AccessProbes.allowRead(
                                            "billing", ResourceType.TOPIC, "invoices")))
                    .all()
                    .get();
            node.api(ROOT, "PUT /messaging/topics/dead", "{}", 200);
            var deadLetter = new ProducerRecord<String, String>("dead", "a");
            deadLetter.headers().add("__dlq.errors.topic", "invoices".getBytes(UTF_8));
            producer.send(deadLetter).get();
            assertThat(readStatus("dead")).isEqualTo(200);

            cli("topic update dead --set errors.deadletterqueue.group.enable=true");
            Conditions.await("the scan", DEADLINE, () -> readStatus("dead") == 403);

            admin.deleteTopics(List.of("dead")).all().get();
            Conditions.await(
                    "the removal of its sources", DEADLINE, () -> readStatus("dead") == 404);
        }
    }

    @Test
    void streamLetsOnlyRolesThatProduceWriteToATopic() throws Exception {
        node.asRoot(
                "rabbitmq",
                "PUT",
                "/api/queues/%2F/events",
                "{'durable':true,'arguments':{'x-queue-type':'stream','x-topic':'events'}}");
        for (String role : List.of("CLIENT", "VIEWER", "MONITOR")) {
            node.createUser("as-" + role, role);
            node.permit("as-" + role);
            assertThatThrownBy(() -> publish("as-" + role)).hasMessageContaining("ACCESS_REFUSED");
        }
        node.permit("service");
        publish("service");
    }

    private static void publish(String user) throws Exception {
        try (Connection connection = node.amqp(user, "/")) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish("", "events", null, new byte[1]);
            channel.waitForConfirmsOrDie(DEADLINE.toMillis());
        }
    }

    @Test
    void monitoringUserOfRabbitMqIsAMonitor() throws Exception {
        node.asRoot(
                "rabbitmq",
                "PUT",
                "/api/users/probe",
                "{'password':'%s','tags':'monitoring'}".formatted(PASSWORD));

        assertThat(node.api("probe", "GET /session", "", 200)).contains("\"MONITOR\"");
        assertThat(node.http("probe", "rabbitmq", "GET", "/api/queues", "").status())
                .isEqualTo(200);
        assertThat(node.http("probe", "http", "GET", "/metrics", "").status()).isEqualTo(200);
        assertThat(node.http("probe", "http", "GET", "/commands/mntr", "").status()).isEqualTo(200);
        assertThat(node.http("probe", "dtm", "GET", "/api/metrics", "").status()).isEqualTo(200);
    }

    @Test
    void openAdminPortAcceptsRoutesWithoutCredentialsButNoScripts() throws Exception {
        String script =
                "{\"uri\":\"no://op\",\"predicates\":[\"Path=/s\"],\"filters\":[{\"name\":\"RequestScript\",\"args\":{\"source\":\"respond(200)\"}}]}";
        node.api(ROOT, "PUT /gateway/routes/script", script, 200);
        cli("access open http");
        try {
            String routes = node.url("http", "/api/v1/gateway/routes/");

            assertThat(
                            TestHttp.call(
                                            "PUT",
                                            routes + "plain",
                                            "{\"uri\":\"lb://shop\",\"predicates\":[\"Path=/p\"]}")
                                    .status())
                    .isEqualTo(200);
            assertThat(TestHttp.call("PUT", routes + "copy", script).status()).isEqualTo(403);
            assertThat(TestHttp.call("PUT", routes + "script", script.replace("/s", "/t")).status())
                    .isEqualTo(403);
        } finally {
            cli("access close http");
        }
    }

    @Test
    void statusAndCloseReportANetworkRuleAndItsClients() throws Exception {
        cli("access open redis --network 127.0.0.0/8,127.0.0.1 --role service");
        try (RawRedisSocket client = new RawRedisSocket(node.port("redis"))) {
            assertThat(client.call("CLIENT SETNAME till")).isEqualTo("+OK");

            assertThat(cli("status")).contains("networks without credentials: redis");
            assertThat(cli("access show")).contains("till");
            assertThat(cli("access close redis --network 127.0.0.1")).doesNotContain("till");
            assertThat(cli("access close redis --network 127.0.0.0/8")).contains("till");
            assertThat(cli("status")).doesNotContain("networks without credentials");
        }
    }

    @Test
    void documentIsNotReplacedThroughTheNamespaceDefaultOrByAService() throws Exception {
        String name = "/nacos/v1/cs/configs?group=G&dataId=kafka:consumer:app.yml";
        node.asRoot("nacos", "POST", name + "&content=original", "");

        node.asRoot("nacos", "POST", name + "&tenant=default&content=other", "");

        assertThat(node.http("service", "nacos", "POST", name + "&content=mine", "").status())
                .isEqualTo(403);
        assertThat(node.asRoot("nacos", "GET", name, "")).isEqualTo("original");
        assertThat(node.asRoot("nacos", "GET", name + "&tenant=default", "")).isEqualTo("other");
    }

    @Test
    void statusReportsAKafkaListenerWithoutLogins() throws Exception {
        assertThat(cli("status"))
                .contains("Open to everybody, without credentials: kafka.inside.")
                .doesNotContain("credentials: kafka.outside");
    }

    @Test
    void closeListsAClientThatHasDisconnected() throws Exception {
        Map<String, String> polls =
                Map.of(
                        "eureka", "/eureka/apps",
                        "consul", "/v1/catalog/services",
                        "nacos", "/nacos/v1/cs/configs?dataId=a&group=b",
                        "spring-config", "/shop/dev",
                        "apollo", "/configs/shop/default/application");
        for (var poll : polls.entrySet()) {
            String listener = poll.getKey();
            node.api(
                    ROOT,
                    "PUT /access",
                    "{'open':['%s'],'networks':['127.0.0.1'],'role':'SERVICE'}".formatted(listener),
                    200);
            try (Socket socket = new Socket("127.0.0.1", node.port(listener))) {
                socket.getOutputStream()
                        .write(
                                "GET %s HTTP/1.1\r\nHost: 127.0.0.1\r\nUser-Agent: poller\r\nConnection: close\r\n\r\n"
                                        .formatted(poll.getValue())
                                        .getBytes(UTF_8));
                assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                        .containsPattern("^HTTP/1.1 (200|404)");
            }
        }
        Conditions.await(
                "the disconnects",
                DEADLINE,
                () -> !node.api(ROOT, "GET /traffic/connections", "", 200).contains("poller"));

        assertThat(cli("access close " + String.join(" ", polls.keySet())))
                .contains(
                        polls.keySet().stream()
                                .map(listener -> listener + ": poller (1)")
                                .toList());
        assertThat(node.api(ROOT, "GET /access", "", 200)).doesNotContain("poller");
    }

    private static int publishAsService(String name, String content) throws Exception {
        return node.http(
                        "service",
                        "nacos",
                        "POST",
                        name + "&content=" + URLEncoder.encode(content, UTF_8),
                        "")
                .status();
    }

    @Test
    void serviceNeitherReplacesNorDeletesADocumentThatIsNamedLikeDubbos() throws Exception {
        String revision = "0123456789abcdef0123456789abcdef";
        Map<String, String> contents =
                Map.of(
                        "group=mapping&dataId=shop.Limits",
                        "orders",
                        "group=dubbo&dataId=shop.Limits:::provider:orders",
                        "{\"side\":\"provider\"}",
                        "group=" + revision + "&dataId=orders",
                        "{\"revision\":\"" + revision + "\"}");
        for (var dubbos : contents.entrySet()) {
            String name = "/nacos/v1/cs/configs?" + dubbos.getKey();
            assertThat(publishAsService(name, dubbos.getValue())).isEqualTo(200);
            assertThat(publishAsService(name, dubbos.getValue())).isEqualTo(200);
            node.asRoot("nacos", "POST", name + "&content=original", "");

            assertThat(publishAsService(name, dubbos.getValue())).isEqualTo(403);
            assertThat(publishAsService(name + "&tag=gray", dubbos.getValue())).isEqualTo(403);
            assertThat(node.http("service", "nacos", "DELETE", name, "").status()).isEqualTo(403);
            assertThat(node.asRoot("nacos", "GET", name, "")).isEqualTo("original");
        }
    }

    @Test
    void dubboProvidersThatStartTogetherAllPublish() throws Exception {
        String name = "/nacos/v1/cs/configs?group=dubbo&dataId=shop.Cart:::provider:cart";
        Callable<Integer> start =
                () ->
                        publishAsService(
                                name,
                                "{\"side\":\"provider\",\"pid\":"
                                        + Thread.currentThread().threadId()
                                        + "}");
        try (var threads = Executors.newCachedThreadPool()) {
            assertThat(threads.invokeAll(Collections.nCopies(10, start)))
                    .map(Future::resultNow)
                    .containsOnly(200);
        }
    }
}
