package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Commits numbered AMQP and Kafka transactions that each span many raft groups, and checks that a
/// restored node has each of them completely or not at all.
final class CrossGroupLoad implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(1);
    static final int QUEUES = 12;
    private static final int PARTITIONS = 4;
    private static final List<Integer> FACTORS = List.of(1, 3, 5);

    /// The numbers of acknowledged transactions.
    record Progress(int amqp, int kafka) {}

    private final AtomicInteger amqp = new AtomicInteger();
    private final AtomicInteger kafka = new AtomicInteger();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<Boolean>> clients;
    private volatile boolean stopped;

    CrossGroupLoad(TestNode node) {
        clients =
                List.of(
                        threads.submit(() -> commitToQueues(node)),
                        threads.submit(() -> commitToTopics(node)));
    }

    static Connection connect(TestNode node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        return factory.newConnection();
    }

    private static Map<String, Object> config(TestNode node, String key, String value) {
        return Map.of("bootstrap.servers", node.address() + ":" + node.kafkaPort(), key, value);
    }

    private static KafkaProducer<String, String> producer(TestNode node) {
        return new KafkaProducer<>(
                config(node, "transactional.id", "load"),
                new StringSerializer(),
                new StringSerializer());
    }

    private static List<TopicPartition> partitions() {
        return FACTORS.stream()
                .flatMap(
                        factor ->
                                IntStream.range(0, PARTITIONS)
                                        .mapToObj(
                                                index ->
                                                        new TopicPartition(
                                                                "factor-" + factor, index)))
                .toList();
    }

    private boolean commitToQueues(TestNode node) throws Exception {
        try (Connection connection = connect(node);
                Channel channel = connection.createChannel()) {
            for (int i = 0; i < QUEUES; i++) {
                channel.queueDeclare(
                        "q" + i,
                        true,
                        false,
                        false,
                        Map.of(
                                "x-queue-type",
                                "quorum",
                                "x-quorum-initial-group-size",
                                FACTORS.get(i % FACTORS.size())));
            }
            channel.txSelect();
            while (!stopped) {
                byte[] body = ByteBuffer.allocate(4_096).putInt(amqp.get()).array();
                for (int i = 0; i < QUEUES; i++) {
                    channel.basicPublish(
                            "", "q" + i, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
                }
                channel.txCommit();
                amqp.incrementAndGet();
            }
        }
        return true;
    }

    private boolean commitToTopics(TestNode node) throws Exception {
        try (Admin admin = Admin.create(config(node, "client.id", "load"));
                var producer = producer(node)) {
            int brokers = admin.describeCluster().nodes().get().size();
            admin.createTopics(
                            FACTORS.stream()
                                    .map(
                                            factor ->
                                                    new NewTopic(
                                                            "factor-" + factor,
                                                            PARTITIONS,
                                                            (short) Math.min(factor, brokers)))
                                    .toList())
                    .all()
                    .get();
            producer.initTransactions();
            while (!stopped) {
                producer.beginTransaction();
                for (TopicPartition each : partitions()) {
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(
                                            each.topic(), each.partition(), "", "" + kafka.get()));
                }
                producer.commitTransaction();
                kafka.incrementAndGet();
            }
        }
        return true;
    }

    Progress progress() {
        return new Progress(amqp.get(), kafka.get());
    }

    /// Waits for a few more transactions of each kind.
    Progress advance() throws Exception {
        Progress before = progress();
        Conditions.await(
                "more commits",
                TIMEOUT,
                () ->
                        clients.stream().anyMatch(Future::isDone)
                                || (amqp.get() > before.amqp + 3
                                        && kafka.get() > before.kafka + 3));
        for (Future<Boolean> client : clients) {
            if (client.isDone()) {
                client.get();
            }
        }
        return progress();
    }

    /// Consumes everything at a restored node.
    static void assertWhole(TestNode node, Progress acknowledged) throws Exception {
        assertSamePrefix(readQueues(node), acknowledged.amqp);
        assertSamePrefix(readPartitions(node), acknowledged.kafka);
    }

    private static void assertSamePrefix(List<List<Integer>> contents, int min) {
        int count = Math.max(min, contents.getFirst().size());
        assertThat(contents.stream().map(List::size)).containsOnly(count);
        assertThat(contents).containsOnly(IntStream.range(0, count).boxed().toList());
    }

    static List<List<Integer>> readQueues(TestNode node) throws Exception {
        List<List<Integer>> contents = new ArrayList<>();
        try (Connection connection = connect(node);
                Channel channel = connection.createChannel()) {
            for (int i = 0; i < QUEUES; i++) {
                List<Integer> numbers = Collections.synchronizedList(new ArrayList<>());
                channel.basicPublish("", "q" + i, null, ByteBuffer.allocate(4).putInt(-1).array());
                channel.basicConsume(
                        "q" + i,
                        true,
                        (_, message) -> numbers.add(ByteBuffer.wrap(message.getBody()).getInt()),
                        _ -> {});
                Conditions.await("the end of q" + i, TIMEOUT, () -> numbers.contains(-1));
                contents.add(List.copyOf(numbers.subList(0, numbers.size() - 1)));
            }
        }
        return contents;
    }

    private static List<List<Integer>> readPartitions(TestNode node) {
        Map<TopicPartition, List<Integer>> contents = new HashMap<>();
        partitions().forEach(each -> contents.put(each, new ArrayList<>()));
        try (var producer = producer(node);
                var consumer =
                        new KafkaConsumer<>(
                                config(node, "isolation.level", "read_committed"),
                                new StringDeserializer(),
                                new StringDeserializer())) {
            // Completes or aborts the transaction that was open.
            producer.initTransactions();
            consumer.assign(partitions());
            consumer.seekToBeginning(partitions());
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions());
            Conditions.await(
                    "the end of all partitions",
                    TIMEOUT,
                    () -> {
                        for (var each : consumer.poll(Duration.ofMillis(100))) {
                            contents.get(new TopicPartition(each.topic(), each.partition()))
                                    .add(Integer.valueOf(each.value()));
                        }
                        return partitions().stream()
                                .allMatch(each -> consumer.position(each) >= ends.get(each));
                    });
        }
        return List.copyOf(contents.values());
    }

    @Override
    public void close() throws ExecutionException, InterruptedException, TimeoutException {
        stopped = true;
        threads.shutdown();
        for (Future<Boolean> client : clients) {
            client.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }
}
