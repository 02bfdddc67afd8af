package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.it.rocketmq.stock.StockClients;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Tests asynchronous flush with stock clients, on a node that has it as its default.
class AsyncFlushTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int WRITES = 200;
    private static final Pattern SYNCS =
            Pattern.compile(
                    "^mainstay_journal_syncs_total(?:\\{[^}]*})? (\\S+)$", Pattern.MULTILINE);

    @TempDir static Path directory;
    private static NodeProcess node;

    private interface Write {
        void run() throws Exception;
    }

    @BeforeAll
    static void start() {
        node = NodeProcess.start(directory, "journal.default-flush-mode=async");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void createTopic(String name, Map<String, String> settings) throws Exception {
        try (Admin admin = Admin.create(KafkaClientsTest.client(node))) {
            admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(settings)))
                    .all()
                    .get();
        }
    }

    private static Connection connect() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        return factory.newConnection();
    }

    private static long send(KafkaProducer<String, String> producer, String topic, String value)
            throws Exception {
        return producer.send(new ProducerRecord<>(topic, value)).get().offset();
    }

    private static double syncs() throws Exception {
        Matcher found = SYNCS.matcher(TestHttp.get(node.httpUrl() + "/metrics").body());
        assertThat(found.find()).isTrue();
        return Double.parseDouble(found.group(1));
    }

    private static double syncsOf(Write write) throws Exception {
        double before = syncs();
        for (int i = 0; i < WRITES; i++) {
            write.run();
        }
        return syncs() - before;
    }

    /// Allows for the periodic syncs, ten per second.
    private static void assertUnsynced(Write write) throws Exception {
        long begun = System.nanoTime();
        double syncs = syncsOf(write);
        assertThat(syncs).isLessThan(WRITES / 2.0 + 10 * (System.nanoTime() - begun) / 1e9);
    }

    private static void assertSynced(Write write) throws Exception {
        assertThat(syncsOf(write)).isGreaterThanOrEqualTo(WRITES);
    }

    @Test
    void onlyTransactionsAndSyncedTopicsWaitForTheDisk() throws Exception {
        createTopic("fast", Map.of());
        createTopic("safe", Map.of("flush.mode", "sync"));
        try (var producer = KafkaClientsTest.producer(node, "linger.ms", 0);
                var transactional =
                        KafkaClientsTest.producer(
                                node, "linger.ms", 0, "transactional.id", "syncs");
                var rocketMq = new StockClients(node.rocketMqAddress(), "fast")) {
            assertUnsynced(() -> send(producer, "fast", "v"));
            assertSynced(() -> send(producer, "safe", "v"));

            DefaultMQProducer sender = rocketMq.producer();
            assertUnsynced(() -> sender.send(rocketMq.message("v")));

            transactional.initTransactions();
            transactional.beginTransaction();
            assertSynced(() -> send(transactional, "fast", "v"));
            transactional.commitTransaction();
        }
    }

    @Test
    void onlyTransactionsAndSyncedQueuesWaitForTheDisk() throws Exception {
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("fast", true, false, false, null);
            channel.queueDeclare("safe", true, false, false, Map.of("x-flush-mode", "sync"));
            channel.confirmSelect();
            assertUnsynced(() -> publishAndWait(channel, "fast"));
            assertSynced(() -> publishAndWait(channel, "safe"));

            Channel transacted = connection.createChannel();
            transacted.txSelect();
            assertSynced(
                    () -> {
                        transacted.basicPublish(
                                "", "fast", MessageProperties.PERSISTENT_BASIC, new byte[1]);
                        transacted.txCommit();
                    });
        }
    }

    private static void publishAndWait(Channel channel, String queue) throws Exception {
        channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[1]);
        channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
    }

    @Test
    void settingIsDescribedAndValidated() throws Exception {
        createTopic("described", Map.of());
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "described");
        try (Admin admin = Admin.create(KafkaClientsTest.client(node))) {
            ConfigEntry mode =
                    admin.describeConfigs(List.of(topic)).all().get().get(topic).get("flush.mode");
            assertThat(mode.value()).isEqualTo("async");
            assertThat(mode.isReadOnly()).as("hidden from MirrorMaker").isTrue();
            assertThatThrownBy(() -> set(admin, topic, "flush.messages", "1"))
                    .hasCauseInstanceOf(InvalidConfigurationException.class);
            set(admin, topic, "flush.mode", "sync");
            set(admin, topic, "flush.messages", "1");
        }
    }

    private static void set(Admin admin, ConfigResource resource, String key, String value)
            throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    @Test
    void cleanRestartSkipsNoOffsets() throws Exception {
        createTopic("dense", Map.of());
        try (var producer = KafkaClientsTest.producer(node)) {
            send(producer, "dense", "first");
            send(producer, "dense", "second");
            assertThat(node.terminate()).isTrue();
            node.restart();
            assertThat(send(producer, "dense", "third")).isEqualTo(2);
        }
    }

    /// The power cut is a return to an earlier copy of the data directory. All clients keep running.
    @Test
    void noClientStallsOrSkipsRecordsAfterAPowerCut() throws Exception {
        String topic = "orders";
        createTopic(topic, Map.of());
        try (var producer = KafkaClientsTest.producer(node, "linger.ms", 0);
                var transactional = KafkaClientsTest.producer(node, "transactional.id", "cut");
                var consumers = new Consumers(topic)) {
            transactional.initTransactions();
            commit(transactional, topic, "kept in a transaction");
            consumers.await(sendAll(producer, topic, "kept", 5));
            Path copy = copyData();

            List<String> lost = sendAll(producer, topic, "lost", 20);
            consumers.await(lost);
            long nextOffset = consumers.kafka.position(consumers.partition);
            node.kill();
            Files.move(directory.resolve("data"), directory.resolve("before-the-cut"));
            Files.move(copy, directory.resolve("data"));
            node.restart();

            List<String> survivors = readToEnd(consumers.partition);
            assertThat(survivors).hasSize(6).doesNotContainAnyElementsOf(lost);
            consumers.awaitNoShareLag();

            List<String> fresh = new ArrayList<>(sendAll(producer, topic, "new", 40));
            commit(transactional, topic, "new in a transaction");
            fresh.add("new in a transaction");
            consumers.await(fresh);
            assertThat(consumers.fromKafka).doesNotHaveDuplicates();
            assertStreamHas(topic, nextOffset, fresh);
        }
    }

    private static List<String> sendAll(
            KafkaProducer<String, String> producer, String topic, String prefix, int count)
            throws Exception {
        List<String> values = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        for (String value : values) {
            send(producer, topic, value);
        }
        return values;
    }

    private static void commit(KafkaProducer<String, String> producer, String topic, String value)
            throws Exception {
        producer.beginTransaction();
        send(producer, topic, value);
        producer.commitTransaction();
    }

    private static Path copyData() throws IOException {
        Path data = directory.resolve("data");
        Path copy = directory.resolve("copy");
        node.process().pause();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file :
                    files.filter(each -> Files.isRegularFile(each) || Files.isDirectory(each))
                            .toList()) {
                Files.copy(file, copy.resolve(data.relativize(file)));
            }
        } finally {
            node.process().resume();
        }
        return copy;
    }

    /// Reads until the position is the log end offset, as Kafka Streams and Connect do at their start.
    private static List<String> readToEnd(TopicPartition partition) {
        List<String> values = new ArrayList<>();
        try (var consumer = KafkaClientsTest.consumer(node)) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            Conditions.await(
                    "the log end",
                    TIMEOUT,
                    () -> {
                        consumer.poll(POLL).forEach(each -> values.add(each.value()));
                        return consumer.position(partition) == end;
                    });
        }
        return values;
    }

    /// Resumes at an offset that the application has stored, without a leader epoch.
    private static void assertStreamHas(String topic, long offset, List<String> expected)
            throws Exception {
        List<String> received = new CopyOnWriteArrayList<>();
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(
                    topic, true, false, false, Map.of("x-queue-type", "stream", "x-topic", topic));
            channel.basicQos(WRITES);
            channel.basicConsume(
                    topic,
                    false,
                    Map.of("x-stream-offset", offset),
                    (_, delivery) -> received.add(new String(delivery.getBody(), UTF_8)),
                    _ -> {});
            Conditions.await("the stream's messages", TIMEOUT, () -> received.equals(expected));
        }
    }

    /// A Kafka consumer that fails instead of resetting its offset, a share consumer, and RocketMQ's push
    /// consumer.
    private static final class Consumers implements AutoCloseable {
        final TopicPartition partition;
        final KafkaConsumer<String, String> kafka;
        final KafkaShareConsumer<String, String> share;
        final StockClients rocketMq;
        final List<String> fromKafka = new ArrayList<>();
        final List<String> fromShare = new ArrayList<>();
        final List<MessageExt> fromRocketMq = new CopyOnWriteArrayList<>();

        Consumers(String topic) throws Exception {
            partition = new TopicPartition(topic, 0);
            kafka =
                    KafkaClientsTest.consumer(
                            node, "group.id", "readers", "auto.offset.reset", "none");
            kafka.assign(List.of(partition));
            kafka.seek(partition, 0);

            try (Admin admin = Admin.create(KafkaClientsTest.client(node))) {
                set(
                        admin,
                        new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                        "share.auto.offset.reset",
                        "earliest");
            }
            share =
                    new KafkaShareConsumer<>(
                            KafkaClientsTest.client(node, "group.id", "workers"),
                            new StringDeserializer(),
                            new StringDeserializer());
            share.subscribe(List.of(topic));

            rocketMq = new StockClients(node.rocketMqAddress(), topic);
            rocketMq.push(
                    fromRocketMq,
                    consumer -> {
                        consumer.subscribe(topic, "*");
                        consumer.setPollNameServerInterval(1_000);
                        consumer.setHeartbeatBrokerInterval(1_000);
                    });
        }

        void await(List<String> values) {
            Conditions.await(
                    "Kafka's consumer",
                    TIMEOUT,
                    () -> {
                        kafka.poll(POLL).forEach(each -> fromKafka.add(each.value()));
                        return fromKafka.containsAll(values);
                    });
            Conditions.await(
                    "the share consumer",
                    TIMEOUT,
                    () -> {
                        share.poll(POLL).forEach(each -> fromShare.add(each.value()));
                        return fromShare.containsAll(values);
                    });
            Conditions.await(
                    "RocketMQ's consumer",
                    TIMEOUT,
                    () -> StockClients.bodies(fromRocketMq).containsAll(values));
        }

        void awaitNoShareLag() {
            var request =
                    Map.of(
                            "workers",
                            new ListShareGroupOffsetsSpec().topicPartitions(List.of(partition)));
            try (Admin admin = Admin.create(KafkaClientsTest.client(node))) {
                Conditions.await(
                        "the share group at the log end",
                        TIMEOUT,
                        () -> {
                            share.poll(POLL).forEach(each -> fromShare.add(each.value()));
                            var offsets =
                                    admin.listShareGroupOffsets(request)
                                            .partitionsToOffsetInfo("workers")
                                            .get();
                            return offsets.get(partition) != null
                                    && offsets.get(partition).lag().equals(Optional.of(0L));
                        });
            }
        }

        @Override
        public void close() {
            rocketMq.close();
            share.close();
            kafka.close();
        }
    }
}
