package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.ConnectionFactory;
import com.sun.net.httpserver.HttpServer;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.transactions.client.TransactionClient;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Operates the pages of topics, transactions, jobs and routes on three nodes with a shop's data.
/// Saves each page in both themes to `target/screenshots`.
@LongTest
@Tag("console")
class ConsoleOperationsTest {
    private static final String ORDER =
            "{\"id\":9007199254740993,\"total\":%d.10,\"note\":\"<b>gift</b>\",\"items\":[{\"sku\":\"mug-7\",\"count\":2}],\"tags\":[]}";

    @TempDir static Path directory;
    private static TestCluster<EmbeddedNode> cluster;
    private static HeadlessBrowser browser;
    private static HttpServer shop;
    private static String shopUrl;

    @BeforeAll
    static void start() throws Exception {
        browser = HeadlessBrowser.open();
        browser.resizeWidth(1360);
        cluster = TestCluster.embedded(directory, 3, "gateway.port=0", "transactions.retry-ms=300");
        cluster.awaitBalanced();
        AtomicInteger charges = new AtomicInteger();
        shop = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        shop.createContext(
                "/",
                exchange -> {
                    int status =
                            switch (exchange.getRequestURI().getPath()) {
                                case "/payments/charge" ->
                                        charges.incrementAndGet() < 3 ? 503 : 200;
                                case "/shipping/book" -> 409;
                                default -> 200;
                            };
                    exchange.sendResponseHeaders(status, -1);
                    exchange.close();
                });
        shop.start();
        shopUrl = "http://127.0.0.1:" + shop.getAddress().getPort();
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (cluster != null) {
            cluster.close();
        }
        if (shop != null) {
            shop.stop(0);
        }
    }

    /// The browser also logs the error responses that the tests provoke, and the reconnects of its
    /// event stream.
    @AfterEach
    void noScriptFailed() {
        assertThat(browser.errors())
                .allMatch(
                        error ->
                                error.contains("status of 40")
                                        || error.contains("registry/events"));
    }

    /// Calls another node than the browser does.
    private static String call(String method, String path, String body) throws Exception {
        var response =
                TestHttp.call(
                        method,
                        cluster.node(1).httpUrl() + "/api/v1/" + path,
                        body.replace('\'', '"'));
        assertThat(response.status()).as(response.body()).isIn(200, 201);
        return response.body();
    }

    private static void open(String page) {
        browser.navigate(cluster.node(2).httpUrl() + "/#/" + page);
    }

    private static void capture(String name, String selector, String text) throws IOException {
        browser.awaitText(selector, text);
        browser.saveScreenshots(name);
    }

    private static Map<String, Object> kafka() {
        return Map.of("bootstrap.servers", "127.0.0.1:" + cluster.node(1).kafkaPort());
    }

    private static void createTopics() throws Exception {
        try (Admin admin = Admin.create(kafka());
                var producer =
                        new KafkaProducer<>(
                                kafka(), new StringSerializer(), new StringSerializer())) {
            admin.createTopics(
                            IntStream.range(0, 1_000)
                                    .mapToObj(
                                            i ->
                                                    new NewTopic(
                                                            i == 0
                                                                    ? "orders"
                                                                    : "tenant-%03d.events"
                                                                            .formatted(i),
                                                            i == 0 ? 6 : 1,
                                                            (short) 3))
                                    .toList())
                    .all()
                    .get();
            long startMs = System.currentTimeMillis() - 600_000;
            for (int i = 0; i < 3_000; i++) {
                var record =
                        new ProducerRecord<>(
                                "orders",
                                null,
                                startMs + 137L * i,
                                "customer-" + i % 41,
                                ORDER.formatted(i));
                record.headers().add("source", "checkout".getBytes(StandardCharsets.UTF_8));
                var _ = producer.send(record);
            }
            producer.flush();
            for (String group : List.of("billing", "shipping")) {
                admin.alterConsumerGroupOffsets(
                                group,
                                Map.of(
                                        new TopicPartition("orders", 0),
                                        new OffsetAndMetadata(group.length()),
                                        new TopicPartition("orders", 1),
                                        new OffsetAndMetadata(60)))
                        .all()
                        .get();
            }
        }
    }

    @Test
    void topicAmongAThousandIsSearchedTailedAndConfigured() throws Exception {
        createTopics();
        open("topics");
        browser.awaitText(".pager", "1 to 50 of 1,000");
        capture("topics", ".lagging", "min");
        browser.click("orders");
        capture("records", ".records tbody tr:first-child", "2999.10");
        browser.click("Load more");
        browser.awaitText(".records tbody tr:last-child", "2900.10");
        browser.fill("contains", ":17.10");
        browser.click("Search");
        browser.awaitText(".toolbar", "1 record");
        browser.script("document.querySelector('.records .row').click()");
        capture(
                "record",
                ".payload",
                "\"id\": 9007199254740993,\n  \"total\": 17.10,\n  \"note\": \"<b>gift</b>\"");
        browser.click("Produce a copy…");
        capture("produce", "dialog", "Keep the headers");
        browser.click("Produce");
        browser.awaitText(".toolbar", "2 records");
        assertThat(browser.texts(".records .value")).containsOnly(ORDER.formatted(17));
        browser.click("Live tail");
        for (int i = 3; i <= 4; i++) {
            call(
                    "POST",
                    "messaging/topics/orders/records",
                    "{'records':[{'payload':'new:17.10','key':'k'},{'payload':'other'}]}");
            browser.awaitText(".toolbar", i + " records");
        }
        browser.click("Partitions");
        capture("partitions", ".replica", "n3");
        browser.click("Settings");
        browser.clickByLabel("Edit retention.ms");
        browser.fill("value", "86400000");
        browser.click("Save");
        capture("settings", ".tiles", "1 d");
        browser.clickByLabel("Reset retention.ms");
        browser.click("Reset");
        browser.awaitText(".tiles", "7 d");
        browser.click("Consumers");
        capture("consumers", "tbody", "shipping");
        browser.click("billing");
        capture("group", "[data-label='committed offset']", "60");
        browser.click("60");
        browser.awaitText(".records tr:first-child [data-label=offset]", "60");
        open("topics/topics/orders/records?partition=1&from=70");
        browser.awaitText(".records tr:first-child [data-label=offset]", "70");
        open("topics/groups");
        capture("groups", "tbody", "shipping");
    }

    @Test
    void aclsAndQuotasAreThoseOfKafkasAdminClient() throws Exception {
        open("topics/acls");
        browser.click("New ACL…");
        browser.fill("user", "billing");
        browser.fill("name", "invoices");
        capture("new-acl", "dialog", "Operations");
        browser.click("Add");
        capture("acls", "tbody", "User:billing");
        browser.click("Quotas");
        browser.click("Set quota…");
        browser.fill("client", "importer");
        browser.fill("producerByteRate", "1048576");
        browser.click("Save");
        capture("quotas", "tbody", "1.00 MiB/s");
        try (Admin admin = Admin.create(kafka())) {
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                    .map(AclBinding::entry)
                    .containsExactly(
                            new AccessControlEntry(
                                    "User:billing",
                                    "*",
                                    AclOperation.READ,
                                    AclPermissionType.ALLOW));
            assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get())
                    .containsValue(Map.of("producer_byte_rate", 1048576.0));
        }
        browser.click("ACLs");
        browser.click("Remove…");
        browser.click("Remove");
        browser.awaitText(".notice", "No ACLs");
    }

    @Test
    void timelineOfAnEndedSagaHasItsPayloadsAndEarlierErrors() throws Exception {
        TransactionClient.to("http://127.0.0.1:" + cluster.node(1).dtmPort())
                .saga("order-4711")
                .step(shopUrl + "/stock/reserve", shopUrl + "/stock/release", "{}")
                .step(
                        shopUrl + "/payments/charge",
                        shopUrl + "/payments/refund",
                        "{\"account\":9007199254740993,\"amount\":49.90}")
                .step(
                        shopUrl + "/shipping/book",
                        shopUrl + "/shipping/cancel",
                        "{\"zip\":\"00000\"}")
                .submit();
        open("transactions");
        capture("transactions", "tbody", "rolled back");
        browser.click("order-4711");
        browser.awaitText(".timeline", "/payments/charge");
        browser.script("document.querySelectorAll('.timeline .row')[1].click()");
        browser.awaitText(".payload", "9007199254740993");
        capture("timeline", ".attempts", "503");
        assertThat(browser.texts(".timeline td:nth-child(2)"))
                .containsExactly(
                        "action", "action", "action", "compensate", "compensate", "compensate");
    }

    @Test
    void jobIsCreatedRunAndDeleted() throws Exception {
        open("jobs");
        browser.click("New job…");
        browser.fill("name", "close-day");
        browser.fill("target", shopUrl + "/billing/close");
        browser.fill("schedule", "30 2 * * *");
        browser.click("Save");
        browser.click("All jobs");
        capture("jobs", "tbody", "30 2 * * *");
        Conditions.await(
                "a time that is still ahead",
                Duration.ofMinutes(1),
                () ->
                        !call(
                                        "PUT",
                                        "jobs/close-day",
                                        "{'schedule':'%s','target':'%s/close'}"
                                                .formatted(Instant.now().plusSeconds(2), shopUrl))
                                .isEmpty());
        browser.click("close-day");
        capture("job", "tbody", "succeeded");
        String payload = "\"a\\r\\nb\"";
        call(
                "PUT",
                "jobs/close-day",
                "{'schedule':'0 1 1 1 *','target':'lb://billing/close','payload':" + payload + "}");
        browser.awaitText("0 1 1 1 *");
        browser.click("Edit…");
        browser.fill("schedule", "0 2 1 1 *");
        browser.click("Save");
        browser.awaitText("code", "0 2 1 1 *");
        assertThat(call("GET", "jobs", "")).contains(payload);
        browser.click("Delete…");
        browser.click("Delete");
        browser.awaitText(".notice", "No jobs");
    }

    @Test
    void routeIsValidatedSavedAndRolledBackWithoutLostUpdates() throws Exception {
        String path = "gateway/routes/orders";
        String route =
                "{'uri':'"
                        + shopUrl
                        + "','order':%d,'predicates':['Path=/orders/**'],'filters':['CircuitBreaker=orders',{'name':'AddResponseHeader','args':{'name':'Vary','value':'Accept, Origin'}},{'name':'AddRequestHeader','args':{'_genkey_0':'X-Zones','_genkey_1':'a,b'}}]}";
        call("PUT", path, route.formatted(0));
        open("routes");
        browser.click("New route…");
        browser.fill("routeId", "catalog");
        browser.fill("uri", "lb://catalog");
        browser.fill("predicates", "Pth=/catalog/**");
        browser.click("Review");
        capture("route-invalid", "dialog .bad", "Pth");
        browser.fill("predicates", "Path=/catalog/**");
        browser.click("Review");
        browser.click("Save");
        browser.click("All routes");
        Conditions.await(
                "the gateway ports",
                Duration.ofMinutes(1),
                () ->
                        cluster.nodes().stream()
                                .allMatch(node -> node.addresses().containsKey("gateway")));
        for (int i = 0; i < 120; i++) {
            TestHttp.get(cluster.node(1 + i % 3).addresses().get("gateway") + "/orders/" + i);
        }
        capture("routes", "[data-label=total]", "120");
        browser.click("orders");
        capture("route", ".tiles", "closed");
        browser.click("Edit…");
        browser.fill("order", "5");
        browser.click("Review");
        browser.awaitText("dialog", "is valid");
        call("PUT", path, route.formatted(77));
        browser.click("Save");
        browser.awaitText("dialog [role=alert]", "revision");
        browser.click("Cancel");
        browser.awaitText("[aria-label=Definition] dl > :nth-child(2)", "77");
        browser.click("Edit…");
        browser.fill("uri", "lb://orders-v2");
        browser.click("Review");
        capture("route-edit", ".added", "orders-v2");
        assertThat(browser.texts(".added")).hasSize(1);
        browser.click("Save");
        browser.awaitText("[aria-label=Definition]", "orders-v2");
        assertThat(call("GET", path, "")).contains("\"a,b\"");
        open("routes/history");
        capture("route-history", ".added", "orders-v2");
        browser.click("route catalog");
        browser.click("Roll back to this…");
        capture("route-rollback", "dialog .removed", "order: 77");
        browser.click("Roll back");
        browser.awaitText("tbody tr:first-child", "rollback to revision");
    }

    @Test
    void queuedJsonKeepsItsNumbers() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(cluster.node(1).amqpPort());
        try (var connection = factory.newConnection();
                var channel = connection.createChannel()) {
            channel.confirmSelect();
            for (String queue : List.of("orders", "emails", "invoices.dead")) {
                channel.queueDeclare(queue, true, false, false, Map.of("x-max-length", 10_000));
                channel.queueBind(queue, "amq.topic", "order.#");
            }
            for (int i = 0; i < 200; i++) {
                channel.basicPublish(
                        "amq.topic",
                        "order.new",
                        null,
                        ORDER.formatted(i).getBytes(StandardCharsets.UTF_8));
            }
            channel.waitForConfirmsOrDie();
            channel.basicQos(10);
            channel.basicConsume("orders", false, (_, _) -> {}, _ -> {});
            open("queues");
            capture("queues", ".title", "590 messages");
            browser.awaitText("tbody", "190");
            browser.click("orders");
            capture("queue", "main", "order.#");
            browser.script("document.querySelector('.messages > .title button').click()");
            browser.awaitText(".messages", "mug-7");
            browser.script(
                    "document.querySelector('.messages .row').click(); document.querySelector('.messages').scrollIntoView()");
            capture("queue-messages", ".payload", "9007199254740993");
            open("exchanges");
            capture("bindings", "main", "3 bindings");
            open("nodes");
            capture("nodes", "tbody", "n3");
        }
    }
}
