package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.PrometheusTools;
import io.mainstay.it.transactions.FakeBranchService;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.tools.TestTools;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Puts a problem into each domain, and looks for it in the status, the admin API and the metrics of
/// every node. With `--long` there are five nodes, one of them without data replicas.
@ExtendWith(ClusterPermit.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongTest
class ClusterMonitoringTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int PARTITIONS = 6;
    private static final long AGE_MS = 3_600_000;
    private static final int LAST = Integer.MAX_VALUE;

    @TempDir static Path directory;
    private static TestCluster<EmbeddedNode> cluster;
    private static FakeBranchService service;
    private static KafkaProducer<String, String> producer;

    @BeforeAll
    static void start() throws Exception {
        cluster =
                TestCluster.embedded(
                        directory,
                        3,
                        "health.stuck-transaction-seconds=1",
                        "health.backlog-seconds=1",
                        "gateway.port=0");
        if (Boolean.getBoolean("mainstay.long")) {
            cluster.join();
            cluster.join("cluster.replicas=false");
            cluster.awaitBalanced();
        }
        service = new FakeBranchService();
        service.respond("/broken", 500);
        produceAndCommit();
        for (String gid : List.of("order-1", "order-2")) {
            Object step =
                    Map.of("action", service.url("/broken"), "compensate", service.url("/undo"));
            send(
                    "POST",
                    "http://127.0.0.1:" + cluster.node(1).dtmPort() + "/api/dtmsvr/submit",
                    Map.of(
                            "gid",
                            gid,
                            "trans_type",
                            "saga",
                            "retry_interval",
                            1,
                            "payloads",
                            List.of("{}"),
                            "steps",
                            List.of(step)));
        }
        useGateway();
    }

    @AfterAll
    static void stop() {
        producer.close(Duration.ZERO);
        cluster.close();
        service.close();
    }

    /// Each partition gets two records that are an hour old, and a transaction marker.
    private static void produceAndCommit() throws Exception {
        send(
                "PUT",
                api(cluster.node(1), "/messaging/topics/orders"),
                Map.of("partitions", PARTITIONS));
        send("PUT", api(cluster.node(1), "/messaging/topics/clicks"), Map.of());
        producer =
                new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                "127.0.0.1:" + cluster.node(1).kafkaPort(),
                                "transactional.id",
                                "shop"),
                        new StringSerializer(),
                        new StringSerializer());
        producer.initTransactions();
        produce("orders", PARTITIONS);
        commit("billing", "orders", 0);
        commit("shipping", "orders", 2);
        commit("stats", "clicks", 0);
    }

    private static void produce(String topic, int partitions) {
        producer.beginTransaction();
        for (int i = 0; i < 2 * partitions; i++) {
            var _ =
                    producer.send(
                            new ProducerRecord<>(
                                    topic, i / 2, System.currentTimeMillis() - AGE_MS, "k", "v"));
        }
        producer.commitTransaction();
    }

    private static void commit(String group, String topic, int offset) {
        eventually(
                () ->
                        send(
                                "PUT",
                                api(
                                        cluster.node(1),
                                        "/messaging/groups/" + group + "/topics/" + topic),
                                Map.of("to", "" + offset)));
    }

    /// Opens a circuit breaker at node 2, and calls a discovered route at nodes 2 and 3.
    private static void useGateway() throws Exception {
        Path routes =
                Files.writeString(
                        directory.resolve("routes.yml"),
                        """
    spring.cloud.gateway:
      discovery.locator.enabled: true
      routes:
        - id: payments
          uri: %s
          predicates: [Path=/broken]
          filters: [{name: CircuitBreaker, args: {name: pay, statusCodes: 500}}]
    resilience4j.circuitbreaker.instances.pay:
      sliding-window-size: 2
      wait-duration-in-open-state: 1h
    """
                                .formatted(service.url("")));
        CliRunner.Result imported = cli(cluster.node(1), "route", "import", routes.toString());
        assertThat(imported.exitCode()).as(imported.toString()).isZero();
        Object instance =
                Map.of(
                        "instanceId",
                        "s1",
                        "app",
                        "STOCK",
                        "hostName",
                        "127.0.0.1",
                        "ipAddr",
                        "127.0.0.1",
                        "status",
                        "UP",
                        "vipAddress",
                        "stock",
                        "port",
                        Map.of("$", service.port(), "@enabled", "true"),
                        "dataCenterInfo",
                        Map.of("name", "MyOwn"));
        send(
                "POST",
                cluster.node(1).eurekaUrl().replaceAll("/$", "") + "/apps/STOCK",
                Map.of("instance", instance));
        for (int node : List.of(2, 3)) {
            eventually(() -> assertThat(callGateway(node, "/STOCK/items")).isEqualTo(200));
        }
        for (int i = 0; i < 3; i++) {
            assertThat(callGateway(2, "/broken")).isBetween(500, 599);
        }
    }

    private static int callGateway(int node, String path) throws Exception {
        String url = cluster.node(node).addresses().get("gateway");
        assertThat(url).isNotNull();
        return TestHttp.get(url + path).status();
    }

    @Test
    void everyNodeShowsWhichConsumerIsTheSingleActiveOne() throws Exception {
        try (var first = consumeSingleActive(1);
                var second = consumeSingleActive(2);
                var _ = consumeSingleActive(3)) {
            assertActive(Map.of("c1", true, "c2", false, "c3", false));
            first.channel().basicCancel("c1");
            assertActive(Map.of("c2", true, "c3", false));
            second.channel().close();
            assertActive(Map.of("c3", true));
        }
    }

    private record OpenConsumer(Channel channel) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            channel.getConnection().close();
        }
    }

    private static OpenConsumer consumeSingleActive(int node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(cluster.node(node).amqpPort());
        Channel channel = factory.newConnection().createChannel();
        channel.queueDeclare("single", true, false, true, Map.of("x-single-active-consumer", true));
        channel.basicConsume("single", true, "c" + node, new DefaultConsumer(channel));
        return new OpenConsumer(channel);
    }

    private static void assertActive(Map<String, Boolean> expected) {
        for (int node : List.of(1, 2, 3)) {
            String url = cluster.node(node).addresses().get("rabbitmq") + "/api/consumers";
            eventually(
                    () -> {
                        Map<Object, Object> active = new HashMap<>();
                        for (Object consumer : (List<?>) CliJson.parse(getAs("guest:guest", url))) {
                            active.put(
                                    CliJson.member(consumer, "consumer_tag"),
                                    CliJson.member(consumer, "active"));
                        }
                        assertThat(active).isEqualTo(expected);
                    });
        }
    }

    private static String api(EmbeddedNode node, String path) {
        return node.httpUrl() + "/api/v1" + path;
    }

    private static void send(String method, String url, Object body) throws Exception {
        TestHttp.Response response = TestHttp.call(method, url, CliJson.write(body));
        assertThat(response.status()).as(response.body()).isBetween(200, 204);
    }

    private static String getAs(String credentials, String url) throws Exception {
        String basic =
                Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
        return TestHttp.call("GET", url, "", "*/*", "Authorization", "Basic " + basic).body();
    }

    private static List<?> items(EmbeddedNode node, String path) throws Exception {
        return CliJson.list(CliJson.parse(TestHttp.get(api(node, path)).body()), "items");
    }

    private static List<String> rows(List<?> items, String... fields) {
        return items.stream()
                .map(
                        item ->
                                Stream.of(fields)
                                        .map(field -> String.valueOf(CliJson.member(item, field)))
                                        .collect(Collectors.joining(" ")))
                .toList();
    }

    private static CliRunner.Result cli(EmbeddedNode node, String... arguments) {
        return new InProcessCli(Map.of())
                .run(
                        Stream.concat(Stream.of(arguments), Stream.of("--server", node.httpUrl()))
                                .toArray(String[]::new));
    }

    private static String scrapeAll() throws Exception {
        StringBuilder all = new StringBuilder();
        for (EmbeddedNode node : cluster.running()) {
            all.append(TestHttp.get(node.httpUrl() + "/metrics").body());
        }
        return all.toString();
    }

    private static DoubleSummaryStatistics series(String scrape, String name, String label) {
        return scrape.lines()
                .filter(
                        line ->
                                (line.startsWith(name + "{") || line.startsWith(name + " "))
                                        && line.contains(label))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .summaryStatistics();
    }

    private interface Assertion {
        void run() throws Exception;
    }

    private static void eventually(Assertion assertion) {
        Conditions.await(
                "the assertion to hold",
                TIMEOUT,
                () -> {
                    try {
                        assertion.run();
                        return true;
                    } catch (AssertionError notYet) {
                        throw new IOException(notYet);
                    }
                });
    }

    @Test
    void stuckSagasAndAnOpenBreakerShowInTheStatusOfEveryNode() {
        for (EmbeddedNode node : cluster.running()) {
            eventually(
                    () ->
                            assertThat(cli(node, "status").out())
                                    .contains(
                                            "'order-1'",
                                            "'order-2'",
                                            "mainstay transaction show",
                                            "'payments'"));
            assertThat(cli(node, "status", "--strict").exitCode()).isEqualTo(1);
        }
        eventually(
                () -> {
                    String all = scrapeAll();
                    assertThat(series(all, "mainstay_transactions_stuck", "").getSum())
                            .isEqualTo(2);
                    assertThat(series(all, "mainstay_problem", "circuit-breaker-open").getSum())
                            .isEqualTo(1);
                });
    }

    @Test
    void problemsOfApplicationsDoNotFailTheCheckOfANode() {
        for (EmbeddedNode node : cluster.running()) {
            eventually(
                    () -> {
                        CliRunner.Result status = cli(node, "status", "--check");
                        assertThat(status.out())
                                .contains("with problems", "'order-1'", "'payments'");
                        assertThat(status.exitCode()).as(status.out()).isZero();
                        assertThat(series(scrapeAll(), "mainstay_problems", "").getMax()).isZero();
                    });
        }
    }

    @Test
    void everyNodeListsTheSameLag() {
        for (EmbeddedNode node : cluster.running()) {
            eventually(
                    () -> {
                        List<?> groups = items(node, "/messaging/groups?topic=orders");
                        assertThat(rows(groups, "name", "lag"))
                                .containsExactly("billing 18", "shipping 6");
                        assertThat(Long.parseLong(rows(groups, "lagMs").getFirst()))
                                .isBetween(AGE_MS, 2 * AGE_MS);
                        assertThat(rows(groups, "lagMs").getLast())
                                .as("only markers are unread")
                                .isEqualTo("0");
                        assertThat(rows(items(node, "/messaging/topics"), "name", "groups", "lag"))
                                .contains("orders 2 18");
                        assertThat(cli(node, "group", "list").out())
                                .containsPattern("billing .* 18 +\\d{4}");
                    });
        }
    }

    @Test
    void abortedRecordsAreNoLagInTime() throws Exception {
        send("PUT", api(cluster.node(1), "/messaging/topics/refunds"), Map.of());
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("refunds", 0, 1L, "k", "v")).get();
        producer.abortTransaction();
        commit("audit", "refunds", 0);
        String path = "/messaging/groups?topic=refunds";
        eventually(
                () ->
                        assertThat(rows(items(cluster.node(2), path), "lag", "lagMs"))
                                .containsExactly("2 0"));

        produce("refunds", 1);
        eventually(
                () -> {
                    String lagMs = rows(items(cluster.node(2), path), "lagMs").getFirst();
                    assertThat(Long.parseLong(lagMs)).isBetween(AGE_MS, 2 * AGE_MS);
                });
    }

    @Test
    void sumsOverAllNodesCountEachPartitionOnce() {
        eventually(
                () -> {
                    String all = scrapeAll();
                    assertThat(series(all, "mainstay_consumer_lag_records", "billing").getSum())
                            .isEqualTo(18);
                    assertThat(series(all, "kafka_consumergroup_lag_sum", "shipping").getSum())
                            .isEqualTo(6);
                    assertThat(series(all, "mainstay_consumer_lag_seconds", "billing").getMin())
                            .isBetween(3_600.0, 7_200.0);
                    assertThat(
                                    series(all, "kafka_topic_partition_current_offset", "orders")
                                            .getSum())
                            .isEqualTo(18);
                    assertThat(series(all, "kafka_topic_partitions", "orders").getSum())
                            .isEqualTo(PARTITIONS);
                    assertThat(series(all, "kafka_brokers", "").getSum())
                            .isEqualTo(cluster.running().size());
                    for (EmbeddedNode node : cluster.running()) {
                        String address = "127.0.0.1:" + node.kafkaPort();
                        assertThat(series(all, "kafka_broker_info", address).getSum()).isEqualTo(1);
                    }
                    assertThat(series(all, "learner_commit_received_count", "").getCount())
                            .isEqualTo(cluster.running().size() - 1);
                    assertThat(series(all, "zk_server_leader", "").getSum()).isEqualTo(1);
                    for (String latency :
                            List.of("raft_commit", "raft_replication", "journal_fsync")) {
                        String name = "mainstay_" + latency + "_duration_seconds_count";
                        assertThat(series(all, name, "").getSum()).as(name).isPositive();
                    }
                });
    }

    @Test
    void routeStatsCoverAllNodesAndDiscoveredRoutes() {
        eventually(
                () -> {
                    List<?> routes =
                            items(cluster.node(1), "/gateway/routes?cluster=true&discovered=true");
                    assertThat(rows(routes, "id", "breaker", "discovered"))
                            .containsExactly("payments OPEN false", "STOCK NONE true");
                    assertThat(rows(routes, "id", "serverErrors")).contains("payments 3");
                    assertThat(rows(items(cluster.node(1), "/gateway/routes"), "id", "requests"))
                            .containsExactly("payments 0");
                    assertThat(
                                    series(
                                                    scrapeAll(),
                                                    "mainstay_gateway_route_requests_total",
                                                    "STOCK\",status=\"2xx")
                                            .getSum())
                            .isEqualTo(2);
                });
    }

    @Test
    void everyMetricOfOurAlertsAndDashboardExists() throws Exception {
        String queries =
                Files.readString(PrometheusTools.ALERTS)
                        + Files.readString(PrometheusTools.DASHBOARD);
        Set<String> named =
                Pattern.compile("\\b(mainstay|kafka|zk|process|system|jvm)_(?!namespace)[a-z_]+")
                        .matcher(queries)
                        .results()
                        .map(found -> found.group())
                        .collect(Collectors.toSet());
        assertThat(named).hasSizeGreaterThan(50);
        eventually(
                () -> {
                    String all = scrapeAll();
                    assertThat(named)
                            .filteredOn(name -> series(all, name, "").getCount() == 0)
                            .isEmpty();
                });
    }

    /// The names of other servers and of Micrometer break Prometheus's conventions.
    @Test
    @Order(LAST - 3)
    void promtoolAcceptsOurMetrics() throws Exception {
        for (EmbeddedNode node : cluster.running()) {
            String findings =
                    PrometheusTools.promtool(
                            TestHttp.get(node.httpUrl() + "/metrics").body(), "check", "metrics");
            assertThat(findings.lines()).noneMatch(line -> line.startsWith("mainstay_"));
        }
    }

    private static List<?> rabbitNodes() throws Exception {
        return (List<?>)
                CliJson.parse(
                        getAs(
                                "guest:guest",
                                "http://127.0.0.1:"
                                        + cluster.node(1).managementPort()
                                        + "/api/nodes"));
    }

    @Test
    void rabbitMqApiListsAllNodesAsRabbitmqadminParsesThem() {
        eventually(
                () -> {
                    assertThat(rows(rabbitNodes(), "name", "running", "rabbitmq_version"))
                            .hasSameSizeAs(cluster.nodes())
                            .allMatch(row -> row.matches("rabbit@n\\d true 3.13.7"));
                    assertThat(
                                    rows(
                                            rabbitNodes(),
                                            "uptime",
                                            "run_queue",
                                            "processors",
                                            "os_pid",
                                            "fd_total",
                                            "proc_total",
                                            "mem_limit",
                                            "disk_free_limit"))
                            .allMatch(row -> row.matches("[\\d ]+"));
                });
    }

    @Test
    void nagiosChecksAnotherNodeThatHasNoClients() throws Exception {
        String check = TestTools.require("check_rabbitmq_server");
        Process process =
                new ProcessBuilder(
                                check,
                                "-H",
                                "127.0.0.1",
                                "--port",
                                "" + cluster.node(1).managementPort(),
                                "--node",
                                "n3")
                        .redirectErrorStream(true)
                        .start();
        assertThat(process.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains("Sockets OK");
    }

    @Test
    void growingLagAndBacklogAreReported() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(cluster.node(1).amqpPort());
        try (var connection = factory.newConnection()) {
            var channel = connection.createChannel();
            channel.queueDeclare("invoices", true, false, false, null);
            eventually(
                    () -> {
                        produce("clicks", 1);
                        for (int i = 0; i < 200; i++) {
                            channel.basicPublish("", "invoices", null, new byte[1]);
                        }
                        for (EmbeddedNode node : cluster.running()) {
                            assertThat(cli(node, "status").out())
                                    .contains("'stats' on topic 'clicks'", "'invoices'")
                                    .doesNotContain("'shipping'");
                        }
                    });
        }
    }

    @Test
    void everyDashboardQueryHasDataInPrometheus() throws Exception {
        List<String> targets =
                cluster.running().stream()
                        .map(node -> URI.create(node.httpUrl()).getAuthority())
                        .toList();
        List<String> queries = new ArrayList<>(PrometheusTools.dashboardQueries());
        assertThat(queries).hasSizeGreaterThan(50);
        queries.add(
                "sum(kafka_topic_partition_current_offset{instance='mainstay',topic='orders'}) == 18");
        queries.add("count(leader_uptime) == 1");
        PrometheusTools.awaitData(directory, targets, queries);
    }

    @Test
    @Order(LAST - 2)
    void findingsAndLagSurviveTheLossOfANode() {
        cluster.stop(3);
        eventually(
                () ->
                        assertThat(rows(rabbitNodes(), "name", "running"))
                                .contains("rabbit@n3 false"));
        everyNodeListsTheSameLag();
        sumsOverAllNodesCountEachPartitionOnce();
        stuckSagasAndAnOpenBreakerShowInTheStatusOfEveryNode();
    }

    @Test
    @Order(LAST - 1)
    void findingClearsWhenTheSagasFinish() {
        service.respond("/broken", 200);
        cli(cluster.node(1), "transaction", "retry", "--all");
        for (EmbeddedNode node : cluster.running()) {
            eventually(
                    () ->
                            assertThat(cli(node, "status").out())
                                    .contains("'payments'")
                                    .doesNotContain("'order-"));
        }
    }

    @Test
    @Order(LAST)
    void userOfAnotherNamespaceSeesNoNames() throws Exception {
        EmbeddedNode node = cluster.node(2);
        String password = "a long password";
        send("PUT", api(node, "/users/root"), Map.of("role", "ADMIN", "password", password));
        String root =
                Base64.getEncoder()
                        .encodeToString(("root:" + password).getBytes(StandardCharsets.UTF_8));
        TestHttp.call(
                "PUT",
                api(node, "/namespaces/team"),
                "{}",
                "*/*",
                "Authorization",
                "Basic " + root);
        TestHttp.call(
                "PUT",
                api(node, "/users/ann"),
                CliJson.write(
                        Map.of(
                                "role",
                                "VIEWER",
                                "password",
                                password,
                                "namespaces",
                                List.of("team"))),
                "*/*",
                "Authorization",
                "Basic " + root);
        for (String url : List.of(api(node, "/overview"), node.httpUrl() + "/metrics")) {
            assertThat(getAs("root:" + password, url)).contains("payments");
            assertThat(getAs("ann:" + password, url))
                    .contains("circuit-breaker-open")
                    .doesNotContain("payments", "order-1", "orders", "billing");
        }
    }
}
