package io.mainstay.it.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.cluster.RedisProbe;
import io.mainstay.it.cluster.SeataWorkload;
import io.mainstay.it.rocketmq.GrpcClients;
import io.mainstay.it.rocketmq.stock.StockClients;
import io.mainstay.it.system.check.ExpectedFailures;
import io.mainstay.it.system.check.Violation;
import io.mainstay.it.system.load.ExtraPorts;
import io.mainstay.it.system.load.LoadCatalog;
import io.mainstay.it.system.load.LoadContext;
import io.mainstay.it.system.load.QueueAdmin;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Changes acknowledged data on a real node behind a load's back, and expects the load to notice.
@LongTest
@Tag("system-busy")
class PlantedSystemBugsTest {

    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);

    @TempDir static Path directory;
    private static List<ExtraPorts> ports;
    private static NodeProcess node;

    private final LoadContext context =
            new LoadContext(List.of(node), ports, directory, DRAIN_TIMEOUT);
    private final RunningLoads loads = new RunningLoads(LoadRate.NORMAL);

    @BeforeAll
    static void startNode() {
        ports = List.of(ExtraPorts.reserve());
        node =
                NodeProcess.start(
                        directory, ports.getFirst().settings(ports).toArray(String[]::new));
    }

    @AfterAll
    static void stopNode() {
        node.kill();
    }

    @AfterEach
    void closeLoads() {
        loads.close();
    }

    private void runAndStop(LoadCatalog... entries) throws Exception {
        loads.start(context, List.of(entries));
        assertThat(loads.stop()).isEmpty();
    }

    private List<String> unexpectedViolations() throws IOException {
        ExpectedFailures expected = ExpectedFailures.checkedIn();
        return context.violations().stream()
                .filter(each -> !expected.contains(each))
                .map(Violation::key)
                .toList();
    }

    private void assertReported(String... keys) throws IOException {
        assertThat(loads.verify()).isEmpty();
        assertThat(unexpectedViolations()).contains(keys);
    }

    private void assertFailsWith(String text) {
        assertThat(loads.verify()).singleElement().asString().contains(text);
    }

    private static void call(String method, String url, String json) throws Exception {
        assertThat(TestHttp.call(method, url, json).status()).isBetween(200, 299);
    }

    @Test
    void removedRepeatedAndReorderedMessagesAreFound() throws Exception {
        runAndStop(LoadCatalog.FAN_OUT);
        try (QueueAdmin admin = QueueAdmin.connect(node)) {
            List<String> stored = admin.takeAll("audit");
            stored.removeAll(List.of("MQTT-1", "OPENWIRE-1"));
            stored.addAll(List.of("STOMP-1", "OPENWIRE-1"));
            for (String id : stored) {
                admin.publish("audit", id);
            }
        }
        assertReported(
                "from-MQTT LOSS acknowledged",
                "from-STOMP DUPLICATE acknowledged",
                "from-OPENWIRE ORDER acknowledged");
    }

    @Test
    void partialAndRolledBackTransactionsAreFound() throws Exception {
        runAndStop(LoadCatalog.JMS_TRANSACTIONS);
        try (QueueAdmin admin = QueueAdmin.connect(node)) {
            admin.takeAll("jms-across-groups-1");
            admin.publish("jms-one-group-0", "2");
        }
        assertReported("jms-across-groups ATOMICITY acknowledged", "jms-one-group PHANTOM aborted");
    }

    @Test
    void partialMultiIsFound() throws Exception {
        runAndStop(LoadCatalog.ZOOKEEPER_MULTI);
        try (ZooKeeper client =
                new ZooKeeper("127.0.0.1:" + node.zooKeeperPort(), 40_000, _ -> {})) {
            client.delete("/credits/" + client.getChildren("/credits", false).getFirst(), -1);
        }
        assertReported(
                "zookeeper-multi LOSS acknowledged", "zookeeper-multi ATOMICITY acknowledged");
    }

    @Test
    void staleDocumentIsFound() throws Exception {
        loads.start(context, List.of(LoadCatalog.NACOS_CONFIG));
        Conditions.await(
                "a stale read",
                Duration.ofMinutes(1),
                () -> {
                    call(
                            "PUT",
                            node.httpUrl() + "/api/v1/documents/G/counter",
                            "{\"content\": \"none\"}");
                    return unexpectedViolations().contains("nacos-config STALENESS healthy");
                });
    }

    @Test
    void removedInstancesAndRoutesAreFound() throws Exception {
        runAndStop(LoadCatalog.EUREKA, LoadCatalog.EUREKA_INSTANCES, LoadCatalog.GATEWAY);
        call("DELETE", node.eurekaUrl() + "apps/STOCK/stock-1", "");
        call("DELETE", node.eurekaUrl() + "apps/KNOWN0/known-0", "");
        call(
                "PUT",
                node.httpUrl() + "/api/v1/gateway/routes/echo",
                "{\"uri\": \"no://op\", \"predicates\": [\"Path=/echo\"], \"filters\": [\"Respond=200,none\"]}");
        Conditions.await(
                "the other route",
                Duration.ofMinutes(1),
                () ->
                        TestHttp.get("http://127.0.0.1:" + ports.getFirst().gateway() + "/echo")
                                .body()
                                .equals("none"));
        assertReported(
                "eureka LOSS acknowledged",
                "eureka-instances LOSS acknowledged",
                "gateway LOSS acknowledged");
    }

    @Test
    void removedRedisAppendIsFound() throws Exception {
        runAndStop(LoadCatalog.REDIS);
        RedisProbe.call(node, "RPOP b");
        assertFailsWith("lost append");
    }

    @Test
    void repeatedRedisJobAndStalledClientAreFound() throws Exception {
        loads.start(context, List.of(LoadCatalog.REDIS_JOBS));
        RedisProbe.call(node, "RPUSH redis-jobs 1");
        loads.awaitProgress();
        assertThat(RedisProbe.call(node, "SET redis-jobs not-a-list")).isEqualTo("OK");
        assertThatThrownBy(() -> loads.awaitProgress(_ -> true, 3, Duration.ofSeconds(1)))
                .hasMessageContaining("REDIS_JOBS pushes");
        assertThat(loads.stop()).isEmpty();
        assertReported("redis-jobs DUPLICATE acknowledged");
    }

    @Test
    void recordInOnlyOneKafkaPartitionIsFound() throws Exception {
        loads.start(context, List.of(LoadCatalog.KAFKA));
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers", "127.0.0.1:" + node.kafkaPort()),
                        new IntegerSerializer(),
                        new IntegerSerializer())) {
            producer.send(new ProducerRecord<>("payments", 1, 0, 0)).get();
        }
        loads.awaitProgress();
        assertThat(loads.stop()).isEmpty();
        assertFailsWith("transactions are atomic");
    }

    @Test
    void repeatedRocketMqGrpcMessageIsFound() throws Exception {
        loads.start(context, List.of(LoadCatalog.ROCKETMQ_GRPC));
        try (GrpcClients other = new GrpcClients(node.rocketMqGrpcAddress())) {
            other.producerWithoutRetries("shipments")
                    .send(GrpcClients.message("shipments", "1").setMessageGroup("all").build());
        }
        loads.awaitProgress();
        assertThat(loads.stop()).isEmpty();

        assertReported("rocketmq-grpc DUPLICATE acknowledged");
    }

    @Test
    void compensationOfASucceededSagaIsFound() throws Exception {
        runAndStop(LoadCatalog.DTM);
        String saga =
                TestHttp.get("http://127.0.0.1:" + node.dtmPort() + "/api/dtmsvr/query?gid=saga-0")
                        .body();
        String refund =
                JsonMapper.shared().readTree(saga).findValuesAsString("url").stream()
                        .filter(url -> url.endsWith("/refund"))
                        .findFirst()
                        .orElseThrow();
        call("POST", refund + "?gid=saga-0&op=compensate", "{}");

        assertFailsWith("/refund");
    }

    @Test
    void cancelledBranchOfACommittedTransactionIsFound() throws Exception {
        try (SeataWorkload load = new SeataWorkload(directory, List.of(node))) {
            load.commitAndCancel();

            assertThatThrownBy(load::verify).hasMessageContaining("cancel:null");
        }
    }

    @Test
    void rolledBackRocketMqMessageIsFound() throws Exception {
        loads.start(context, List.of(LoadCatalog.ROCKETMQ_5));
        try (StockClients other = new StockClients(node.rocketMqAddress(), "faults-V5")) {
            other.producer().send(other.message("half 1"));
        }
        // Every queue gets a later message, for which the verification waits.
        loads.awaitProgress(_ -> true, 8, Duration.ofMinutes(1));
        assertThat(loads.stop()).isEmpty();
        assertFailsWith("half 1");
    }
}
