package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Writes the same messages to a topic, a queue and a stream with stock clients, and checks them.
final class TieredData {

    static final int COUNT = 2_000;
    static final long BYTES_EACH = IntStream.range(0, COUNT).mapToLong(TieredData::size).sum();
    static final String POLICY =
            """
    {"pattern": "^cold", "definition": {"remote-storage-enable": true, "local-retention-bytes": 0}}""";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final TopicPartition PARTITION = new TopicPartition("cold", 0);
    private static final long START_MS = System.currentTimeMillis();

    private TieredData() {}

    /// Some messages are larger than a log entry.
    private static int size(int number) {
        return number % 700 == 5 ? 3 << 20 : 20_000;
    }

    private static byte[] message(int number) {
        byte[] bytes = new byte[size(number)];
        new SplittableRandom(number).nextBytes(bytes);
        return bytes;
    }

    static Map<String, Object> kafka(TestNode node) {
        return Map.of(
                "bootstrap.servers", "127.0.0.1:" + node.kafkaPort(), "max.request.size", 8 << 20);
    }

    static Connection amqp(TestNode node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        return factory.newConnection();
    }

    static TestHttp.Response putPolicy(TestNode node, String json) throws Exception {
        return TestHttp.call(
                "PUT",
                "http://127.0.0.1:" + node.managementPort() + "/api/policies/%2F/cold",
                json,
                "application/json",
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString("guest:guest".getBytes(UTF_8)));
    }

    static void createTopic(TestNode node) throws Exception {
        try (Admin admin = Admin.create(kafka(node))) {
            admin.createTopics(
                            List.of(
                                    new NewTopic("cold", Optional.of(1), Optional.empty())
                                            .configs(
                                                    Map.of(
                                                            "remote.storage.enable",
                                                            "true",
                                                            "local.retention.ms",
                                                            "1",
                                                            "max.message.bytes",
                                                            "8000000"))))
                    .all()
                    .get();
        }
    }

    static void write(TestNode node) throws Exception {
        createTopic(node);
        assertThat(putPolicy(node, POLICY).status()).isEqualTo(201);
        try (var producer =
                        new KafkaProducer<>(
                                kafka(node), new ByteArraySerializer(), new ByteArraySerializer());
                Connection connection = amqp(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare(
                    "cold-queue", true, false, false, Map.of("x-queue-type", "quorum"));
            channel.queueDeclare(
                    "cold-stream", true, false, false, Map.of("x-queue-type", "stream"));
            List<Future<?>> sent = new ArrayList<>();
            for (int i = 0; i < COUNT; i++) {
                sent.add(
                        producer.send(
                                new ProducerRecord<>("cold", 0, START_MS + i, null, message(i))));
                channel.basicPublish(
                        "", "cold-queue", MessageProperties.PERSISTENT_BASIC, message(i));
                channel.basicPublish(
                        "", "cold-stream", MessageProperties.PERSISTENT_BASIC, message(i));
            }
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
            for (Future<?> record : sent) {
                record.get();
            }
        }
    }

    static boolean readTopic(TestNode node) {
        try (var consumer =
                new KafkaConsumer<>(
                        kafka(node), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seekToBeginning(List.of(PARTITION));
            for (int next = 0; next < COUNT; ) {
                var records = consumer.poll(TIMEOUT);
                assertThat(records.count()).as("records from %d", next).isPositive();
                for (var record : records) {
                    assertThat(Arrays.equals(record.value(), message(next++)))
                            .as("offset %d", record.offset())
                            .isTrue();
                }
            }
            assertThat(
                            consumer.offsetsForTimes(Map.of(PARTITION, START_MS + 77))
                                    .get(PARTITION)
                                    .offset())
                    .isEqualTo(77);
            return true;
        }
    }

    static boolean consume(TestNode node, String queue) throws Exception {
        try (Connection connection = amqp(node)) {
            Channel channel = connection.createChannel();
            channel.basicQos(100);
            BlockingQueue<byte[]> bodies = new LinkedBlockingQueue<>();
            channel.basicConsume(
                    queue,
                    false,
                    queue.endsWith("stream") ? Map.of("x-stream-offset", "first") : Map.of(),
                    (_, delivery) -> {
                        channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                        bodies.add(delivery.getBody());
                    },
                    _ -> {});
            for (int i = 0; i < COUNT; i++) {
                assertThat(
                                Arrays.equals(
                                        bodies.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                                        message(i)))
                        .as("message %d of %s", i, queue)
                        .isTrue();
            }
            return true;
        }
    }

    /// Lets the queue's messages expire into the queue `dead`.
    static void deadLetterQueue(TestNode node) throws Exception {
        try (Connection connection = amqp(node)) {
            connection.createChannel().queueDeclare("dead", true, false, false, null);
        }
        assertThat(
                        putPolicy(
                                        node,
                                        """
    {"pattern": "^cold-queue", "definition": {"message-ttl": 1, "dead-letter-exchange": "", "dead-letter-routing-key": "dead"}}""")
                                .status())
                .isEqualTo(204);
    }

    /// Passes messages through a queue that is not tiered.
    static void passLocalTraffic(TestNode node, int megabytes) throws Exception {
        try (Connection connection = amqp(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("hot", true, false, false, Map.of("x-queue-type", "quorum"));
            for (int i = 0; i < 2 * megabytes; i++) {
                channel.basicPublish(
                        "", "hot", MessageProperties.PERSISTENT_BASIC, new byte[500_000]);
                channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
                assertThat(channel.basicGet("hot", true)).isNotNull();
            }
        }
    }

    static void deleteTopicAndStream(TestNode node) throws Exception {
        try (Admin admin = Admin.create(kafka(node));
                Connection connection = amqp(node)) {
            admin.deleteTopics(List.of("cold")).all().get();
            connection.createChannel().queueDelete("cold-stream");
        }
    }

    static long offset(TestNode node, OffsetSpec spec) throws Exception {
        try (Admin admin = Admin.create(kafka(node))) {
            return admin.listOffsets(Map.of(PARTITION, spec))
                    .partitionResult(PARTITION)
                    .get()
                    .offset();
        }
    }
}
