package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.node.ServerNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/// Tests Kafka's clients on three nodes, used like three brokers, while a leader stops.
@Timeout(1_200)
@LongTest
class TopicFailoverTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String TOPIC = "payments";
    private static final int PARTITIONS = 4;

    @TempDir Path directory;

    private final List<String> peers =
            IntStream.range(0, 3).mapToObj(i -> "127.0.0.1:" + ReservedPorts.reserve()).toList();
    private final List<ServerNode> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(ServerNode::close);
    }

    private ServerNode start(int number) throws Exception {
        Map<String, String> all = new HashMap<>();
        all.put("data.dir", directory.resolve("" + number).toString());
        all.put("journal.segment-bytes", "16MiB");
        all.put("cluster.nodes", String.join(",", peers));
        all.put("cluster.secret", "only-these-three-nodes-know-it");
        all.put("cluster.address", peers.get(number));
        ServerModules.MAINSTAY.heads().stream()
                .flatMap(head -> head.ports().stream())
                .forEach(port -> all.put(port.id() + ".enabled", "false"));
        all.put("http.enabled", "true");
        all.put("http.port", "0");
        all.put("kafka.enabled", "true");
        all.put("kafka.port", "0");
        all.put("amqp.enabled", "true");
        all.put("amqp.port", "0");
        return ServerNode.start(ConfigLoader.load(null, all, Map.of()));
    }

    private void startThree() throws Exception {
        try (ExecutorService starts = Executors.newFixedThreadPool(3)) {
            List<Callable<ServerNode>> three =
                    IntStream.range(0, 3)
                            .<Callable<ServerNode>>mapToObj(i -> () -> start(i))
                            .toList();
            for (Future<ServerNode> node : starts.invokeAll(three)) {
                nodes.add(node.get());
            }
        }
    }

    /// New partitions get different leaders only once the leaders of the raft groups have spread.
    private void awaitBalanced() {
        for (ServerNode node : nodes) {
            String url =
                    URI.create(node.addresses().get("http")).resolve("/api/v1/cluster").toString();
            Conditions.await(
                    "a balanced cluster",
                    TIMEOUT,
                    () -> TestHttp.get(url).body().contains("\"balanced\":true"));
        }
    }

    private Map<String, Object> client(Object... more) {
        List<String> all = nodes.stream().map(TopicFailoverTest::address).toList();
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", all);
        settings.put("key.serializer", StringSerializer.class);
        settings.put("value.serializer", StringSerializer.class);
        settings.put("key.deserializer", StringDeserializer.class);
        settings.put("value.deserializer", StringDeserializer.class);
        for (int i = 0; i < more.length; i += 2) {
            settings.put((String) more[i], more[i + 1]);
        }
        return settings;
    }

    private static String address(ServerNode node) {
        URI url = URI.create(node.addresses().get("kafka"));
        return url.getHost() + ":" + url.getPort();
    }

    private static List<TopicPartitionInfo> partitions(Admin admin) throws Exception {
        return partitions(admin, TOPIC);
    }

    private static List<TopicPartitionInfo> partitions(Admin admin, String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get(60, TimeUnit.SECONDS)
                .get(topic)
                .partitions();
    }

    /// Waits until every partition has a leader. A partition has none during a failover.
    private static List<TopicPartitionInfo> awaitLeaders(Admin admin) throws Exception {
        AtomicReference<List<TopicPartitionInfo>> all = new AtomicReference<>(List.of());
        Conditions.await(
                "a leader of each partition",
                TIMEOUT,
                () -> {
                    all.set(partitions(admin));
                    return all.get().stream().allMatch(each -> each.leader() != null);
                });
        return all.get();
    }

    private static void create(Admin admin, String topic, int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 3))).all().get();
    }

    /// Checks that a quota set through one node applies on every node.
    private void assertQuotaIsClusterWide(Admin admin) throws Exception {
        ClientQuotaEntity greedy =
                new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "greedy"));
        ClientQuotaAlteration.Op rate = new ClientQuotaAlteration.Op("producer_byte_rate", 10_000.);
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(greedy, List.of(rate))))
                .all()
                .get();
        create(admin, "bounded", 2 * PARTITIONS);
        Map<Integer, Integer> byLeader =
                Conditions.awaitValue(
                        "a leader on each node",
                        TIMEOUT,
                        () -> {
                            Map<Integer, Integer> found = new HashMap<>();
                            partitions(admin, "bounded").stream()
                                    .filter(each -> each.leader() != null)
                                    .forEach(
                                            each ->
                                                    found.put(
                                                            each.leader().id(), each.partition()));
                            return found.size() == nodes.size() ? found : null;
                        });
        for (int partition : byLeader.values()) {
            try (KafkaProducer<String, String> producer =
                    new KafkaProducer<>(client("client.id", "greedy"))) {
                Conditions.await(
                        "a pause for who writes to partition " + partition,
                        TIMEOUT,
                        () -> {
                            // Forty seconds' worth of quota.
                            String much = "x".repeat(400_000);
                            producer.send(new ProducerRecord<>("bounded", partition, "", much))
                                    .get();
                            return KafkaQuotasTest.maxThrottleMs(
                                            producer.metrics(), "produce-throttle-time-max")
                                    > 0;
                        });
            }
        }
    }

    private static Set<String> shareWork(Admin admin, KafkaProducer<String, String> producer)
            throws Exception {
        create(admin, "work", PARTITIONS);
        AlterConfigOp fromTheFirst =
                new AlterConfigOp(
                        new ConfigEntry("share.auto.offset.reset", "earliest"),
                        AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                                List.of(fromTheFirst)))
                .all()
                .get();
        Set<String> all = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            producer.send(new ProducerRecord<>("work", i % PARTITIONS, "", "" + i));
            all.add("" + i);
        }
        producer.flush();
        return all;
    }

    private static void send(KafkaProducer<String, String> producer, int from, int to)
            throws Exception {
        producer.beginTransaction();
        for (int i = from; i < to; i++) {
            producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, "", "" + i));
        }
        producer.commitTransaction();
    }

    /// Commits the consumed offsets in a transaction, as Kafka Streams does.
    private static void read(
            KafkaProducer<String, String> producer,
            KafkaConsumer<String, String> consumer,
            int from,
            int to) {
        List<Integer> came = new ArrayList<>();
        Conditions.await(
                "records",
                TIMEOUT,
                () -> {
                    consumer.poll(Duration.ofMillis(200))
                            .forEach(each -> came.add(Integer.valueOf(each.value())));
                    return came.size() >= to - from;
                });
        Map<TopicPartition, OffsetAndMetadata> read = new HashMap<>();
        consumer.assignment()
                .forEach(each -> read.put(each, new OffsetAndMetadata(consumer.position(each))));
        producer.beginTransaction();
        producer.sendOffsetsToTransaction(read, consumer.groupMetadata());
        producer.commitTransaction();
        assertThat(consumer.committed(read.keySet())).isEqualTo(read);
        assertThat(came)
                .containsExactlyInAnyOrderElementsOf(IntStream.range(from, to).boxed().toList());
    }

    private static Connection amqp(ServerNode node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        URI url = URI.create(node.addresses().get("amqp"));
        factory.setHost(url.getHost());
        factory.setPort(url.getPort());
        return factory.newConnection();
    }

    /// Each node leads some of the partitions and serves all of them as streams.
    private void writeAndReadAsStreams() throws Exception {
        for (int i = 0; i < nodes.size(); i++) {
            ServerNode here = nodes.get(i);
            ServerNode there = nodes.get((i + 1) % nodes.size());
            try (Connection writing = amqp(here);
                    Connection reading = amqp(there);
                    Channel writer = writing.createChannel();
                    Channel reader = reading.createChannel()) {
                writer.confirmSelect();
                reader.basicQos(10);
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    String stream = "streamed-" + partition;
                    writer.queueDeclare(
                            stream,
                            true,
                            false,
                            false,
                            Map.of("x-queue-type", "stream", "x-topic", "streamed"));
                    BlockingQueue<String> came = new LinkedBlockingQueue<>();
                    reader.basicConsume(
                            stream,
                            false,
                            Map.of("x-stream-offset", "next"),
                            (tag, delivery) ->
                                    came.add(
                                            new String(delivery.getBody(), StandardCharsets.UTF_8)),
                            tag -> {});
                    String text = "from " + i;
                    writer.basicPublish("", stream, null, text.getBytes(StandardCharsets.UTF_8));
                    writer.waitForConfirmsOrDie(TIMEOUT.toMillis());
                    assertThat(came.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(text);
                }
            }
        }
    }

    @Test
    void clientsContinueAfterLeaderFailover() throws Exception {
        startThree();
        try (Admin admin = Admin.create(client());
                KafkaProducer<String, String> producer =
                        new KafkaProducer<>(client("transactional.id", "till-1"));
                KafkaProducer<String, String> plain = new KafkaProducer<>(client());
                KafkaConsumer<String, String> idle = new KafkaConsumer<>(client());
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(
                                client(
                                        "group.id",
                                        "books",
                                        "auto.offset.reset",
                                        "earliest",
                                        "isolation.level",
                                        "read_committed"))) {
            Conditions.await(
                    "three brokers",
                    TIMEOUT,
                    () -> admin.describeCluster().nodes().get().size() == nodes.size());
            awaitBalanced();
            create(admin, TOPIC, PARTITIONS);
            Conditions.await(
                    "three copies",
                    TIMEOUT,
                    () ->
                            partitions(admin).stream()
                                    .allMatch(each -> each.isr().size() == nodes.size()));
            Conditions.await(
                    "a leader on each node",
                    TIMEOUT,
                    () ->
                            partitions(admin).stream()
                                            .map(TopicPartitionInfo::leader)
                                            .filter(Objects::nonNull)
                                            .distinct()
                                            .count()
                                    == nodes.size());
            create(admin, "streamed", PARTITIONS);
            writeAndReadAsStreams();
            producer.initTransactions();
            consumer.subscribe(List.of(TOPIC));
            send(producer, 0, 100);
            read(producer, consumer, 0, 100);
            assertQuotaIsClusterWide(admin);
            Set<String> work = shareWork(admin, plain);
            create(admin, "empty", PARTITIONS);
            idle.assign(
                    IntStream.range(0, PARTITIONS)
                            .mapToObj(i -> new TopicPartition("empty", i))
                            .toList());
            idle.assignment().forEach(each -> assertThat(idle.position(each)).isZero());

            org.apache.kafka.common.Node leader = awaitLeaders(admin).getFirst().leader();
            ServerNode ended =
                    nodes.stream()
                            .filter(node -> address(node).endsWith(":" + leader.port()))
                            .findFirst()
                            .orElseThrow();
            try (ShareWorker worker = new ShareWorker(client("group.id", "workers"), "work")) {
                worker.acquire();
                assertThat(worker.settle()).isEmpty();
                worker.acquire();
                ended.close();
                // Unacked records of the stopped node's partitions are redelivered, and settled
                // ones are not.
                worker.settle();
                worker.finish(work);
            }

            send(producer, 100, 200);
            read(producer, consumer, 100, 200);
            assertThat(awaitLeaders(admin)).noneMatch(each -> each.leader().id() == leader.id());

            Conditions.await(
                    "the stopped node is out of sync",
                    TIMEOUT,
                    () -> awaitLeaders(admin).stream().allMatch(each -> each.isr().size() == 2));
            for (TopicPartitionInfo partition : awaitLeaders(admin)) {
                assertThat(partition.replicas()).hasSize(3);
                assertThat(partition.isr()).noneMatch(node -> node.id() == leader.id());
            }
            create(admin, "while-one-is-down", 1);
            assertThat(admin.describeMetadataQuorum().quorumInfo().get().voters()).hasSize(3);
            // The positions of the idle consumer have an epoch in which nothing was written.
            for (TopicPartition partition : idle.assignment()) {
                plain.send(new ProducerRecord<>("empty", partition.partition(), "", "first")).get();
            }
            List<String> received = new ArrayList<>();
            Conditions.await(
                    "the first record of each partition",
                    TIMEOUT,
                    () -> {
                        idle.poll(Duration.ofMillis(200)).forEach(r -> received.add(r.value()));
                        return received.size() == PARTITIONS;
                    });
        }
    }
}
