package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.AlreadyClosedException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Tests one topic that the stock RabbitMQ and Kafka clients both write and read.
class TopicsAsStreamsTest {

    private static final int TIMEOUT_SECONDS = 60;

    @TempDir static Path directory;
    private static TestNode node;
    private static Connection rabbit;

    @BeforeAll
    static void start() throws Exception {
        node = EmbeddedNode.start(directory);
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout(TIMEOUT_SECONDS * 1_000);
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        rabbit = factory.newConnection();
    }

    @AfterAll
    static void stop() throws Exception {
        rabbit.close();
        node.close();
    }

    private static Channel stream(String name, String topic) throws Exception {
        Channel channel = rabbit.createChannel();
        channel.queueDeclare(
                name, true, false, false, Map.of("x-queue-type", "stream", "x-topic", topic));
        channel.confirmSelect();
        channel.basicQos(10);
        return channel;
    }

    private static BlockingQueue<Delivery> read(Channel channel, String stream, Object offset)
            throws Exception {
        BlockingQueue<Delivery> inbox = new LinkedBlockingQueue<>();
        channel.basicConsume(
                stream,
                false,
                Map.of("x-stream-offset", offset),
                (tag, delivery) -> {
                    // Ack first, because the test closes the channel once it has all deliveries.
                    try {
                        channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                    } catch (AlreadyClosedException enough) {
                        return;
                    }
                    inbox.add(delivery);
                },
                tag -> {});
        return inbox;
    }

    private static Delivery next(BlockingQueue<Delivery> inbox) throws Exception {
        Delivery delivery = inbox.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        assertThat(delivery).isNotNull();
        return delivery;
    }

    private static String body(Delivery delivery) {
        return new String(delivery.getBody(), StandardCharsets.UTF_8);
    }

    private static String header(Delivery delivery, String name) {
        return String.valueOf(delivery.getProperties().getHeaders().get(name));
    }

    private static List<ConsumerRecord<String, String>> records(String topic, int count) {
        List<ConsumerRecord<String, String>> found = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                KafkaClientsTest.consumer(node, "group.id", "all of " + topic)) {
            consumer.subscribe(List.of(topic));
            for (int polls = 0; found.size() < count && polls < 300; polls++) {
                consumer.poll(Duration.ofMillis(200)).forEach(found::add);
            }
        }
        assertThat(found).hasSize(count);
        return found;
    }

    @Test
    void kafkaRecordsAreAStreamForRabbitMqClients() throws Exception {
        try (KafkaProducer<String, String> producer = KafkaClientsTest.producer(node)) {
            for (int i = 0; i < 50; i++) {
                ProducerRecord<String, String> record =
                        new ProducerRecord<>("payments", "customer-" + i, "paid " + i);
                record.headers().add("currency", "EUR".getBytes(StandardCharsets.UTF_8));
                producer.send(record).get();
            }
            try (Channel channel = stream("payments", "payments")) {
                BlockingQueue<Delivery> inbox = read(channel, "payments", 3);
                for (int i = 3; i < 50; i++) {
                    Delivery delivery = next(inbox);
                    assertThat(body(delivery)).isEqualTo("paid " + i);
                    assertThat(header(delivery, "x-stream-offset")).isEqualTo("" + i);
                    assertThat(header(delivery, "x-key")).isEqualTo("customer-" + i);
                    assertThat(header(delivery, "currency")).isEqualTo("EUR");
                    assertThat(delivery.getEnvelope().getRoutingKey()).isEqualTo("customer-" + i);
                }
                // A consumer that has caught up receives new records.
                producer.send(new ProducerRecord<>("payments", "late")).get();
                assertThat(body(next(inbox))).isEqualTo("late");
                assertThat(channel.messageCount("payments")).isEqualTo(51);
            }
        }
    }

    @Test
    void smallBatchLimitKeepsTheOrderAndAPeekStartsAtTheOldestRecord() throws Exception {
        try (Admin admin =
                        Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort()));
                Channel channel = rabbit.createChannel()) {
            admin.createTopics(
                            List.of(
                                    new NewTopic("small", 1, (short) 1)
                                            .configs(Map.of("max.message.bytes", "150000"))))
                    .all()
                    .get();
            stream("small", "small").close();
            // One commit publishes all six at once. Five exceed the limit, and the last does not.
            channel.txSelect();
            for (int i = 0; i < 6; i++) {
                channel.basicPublish(
                        "",
                        "small",
                        null,
                        ("" + i).repeat(100_000).getBytes(StandardCharsets.UTF_8));
            }
            channel.txCommit();
            assertThat(records("small", 6).stream().map(each -> each.value().charAt(0)).toList())
                    .isSorted();

            admin.deleteRecords(
                            Map.of(new TopicPartition("small", 0), RecordsToDelete.beforeOffset(5)))
                    .all()
                    .get();
            assertThat(
                            new InProcessCli(Map.of())
                                    .run("peek", "small", "--server", node.httpUrl())
                                    .out())
                    .contains("55555");
        }
    }

    @Test
    void aBindingWritesToATopic() throws Exception {
        try (Channel channel = stream("events", "events")) {
            channel.exchangeDeclare("business", "topic");
            channel.queueBind("events", "business", "order.#");
            Map<String, Object> headers = new HashMap<>();
            headers.put("attempt", 2);
            BasicProperties properties =
                    new BasicProperties.Builder()
                            .contentType("application/json")
                            .messageId("m-1")
                            .headers(headers)
                            .build();
            channel.basicPublish("business", "order.created", properties, new byte[] {'{', '}'});
            channel.basicPublish("business", "invoice.created", null, new byte[] {'-'});
            channel.basicPublish("", "events", null, new byte[] {'x'});
            channel.waitForConfirmsOrDie(TIMEOUT_SECONDS * 1000);

            List<ConsumerRecord<String, String>> found = records("events", 2);
            assertThat(found.getFirst().key()).isEqualTo("order.created");
            assertThat(found.getFirst().value()).isEqualTo("{}");
            Map<String, String> told = new HashMap<>();
            for (Header header : found.getFirst().headers()) {
                told.put(header.key(), new String(header.value(), StandardCharsets.UTF_8));
            }
            assertThat(told)
                    .containsEntry("attempt", "2")
                    .containsEntry("amqp.content_type", "application/json")
                    .containsEntry("amqp.exchange", "business");
            assertThat(found.getLast().key()).isNull();
            assertThat(found.getLast().value()).isEqualTo("x");

            Delivery back = next(read(channel, "events", "first"));
            assertThat(back.getEnvelope().getExchange()).isEqualTo("business");
            assertThat(back.getEnvelope().getRoutingKey()).isEqualTo("order.created");
            assertThat(back.getProperties().getContentType()).isEqualTo("application/json");
            assertThat(back.getProperties().getMessageId()).isEqualTo("m-1");
            assertThat(header(back, "attempt")).isEqualTo("2");
        }
    }

    @Test
    void keyMapsToTheSamePartitionForEitherProtocol() throws Exception {
        try (Admin admin = Admin.create(KafkaClientsTest.client(node));
                Channel channel = stream("spread", "spread");
                KafkaProducer<String, String> producer = KafkaClientsTest.producer(node)) {
            admin.createTopics(List.of(new NewTopic("spread", 3, (short) 1))).all().get();
            for (int i = 0; i < 12; i++) {
                Map<String, Object> headers = Map.of("x-key", "key " + i);
                channel.basicPublish(
                        "",
                        "spread",
                        new BasicProperties.Builder().headers(headers).build(),
                        new byte[] {'a'});
                producer.send(new ProducerRecord<>("spread", "key " + i, "k")).get();
            }
            channel.waitForConfirmsOrDie(TIMEOUT_SECONDS * 1000);
            Map<String, Integer> partitions = new HashMap<>();
            for (ConsumerRecord<String, String> record : records("spread", 24)) {
                Integer before = partitions.putIfAbsent(record.key(), record.partition());
                assertThat(before).isIn(null, record.partition());
            }
            assertThat(partitions.values()).contains(0, 1, 2);

            try (Channel other = stream("spread-1", "spread")) {
                assertThat(header(next(read(other, "spread-1", "first")), "x-key"))
                        .matches(key -> partitions.get(key) == 1);
            }
        }
        // The rejection closes the channel.
        Channel refused = stream("spread", "spread");
        assertThatThrownBy(() -> read(refused, "spread", "first"))
                .hasStackTraceContaining("read the streams 'spread-0' to 'spread-2'");
    }

    @Test
    void abortedRecordsAreNotDelivered() throws Exception {
        try (KafkaProducer<String, String> producer =
                KafkaClientsTest.producer(node, "transactional.id", "bank")) {
            producer.initTransactions();
            for (String text : List.of("given up", "kept")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("transfers", text)).get();
                if (text.equals("kept")) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        try (Channel channel = stream("transfers", "transfers")) {
            assertThat(body(next(read(channel, "transfers", "first")))).isEqualTo("kept");
        }
        try (KafkaConsumer<String, String> consumer = KafkaClientsTest.consumer(node)) {
            TopicPartition partition = new TopicPartition("transfers", 0);
            assertThat(consumer.endOffsets(List.of(partition))).containsEntry(partition, 4L);
        }
    }

    @Test
    void aWaitingConsumerGetsNoRecordAfterItsTopicGetsAnAcl() throws Exception {
        try (Admin admin = Admin.create(KafkaClientsTest.client(node));
                KafkaProducer<String, String> producer = KafkaClientsTest.producer(node);
                Channel channel = stream("payroll", "payroll")) {
            BlockingQueue<String> events = new LinkedBlockingQueue<>();
            channel.basicConsume(
                    "payroll",
                    false,
                    (_, delivery) -> events.add(body(delivery)),
                    _ -> events.add("cancelled"));
            AclBinding acl =
                    new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "payroll", PatternType.LITERAL),
                            new AccessControlEntry(
                                    "User:*", "*", AclOperation.WRITE, AclPermissionType.ALLOW));

            admin.createAcls(List.of(acl)).all().get();
            producer.send(new ProducerRecord<>("payroll", "secret")).get();

            assertThat(events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isEqualTo("cancelled");
        }
    }

    private static void publish(
            Channel channel, String queue, String body, Map<String, Object> headers)
            throws Exception {
        channel.basicPublish(
                "",
                queue,
                new BasicProperties.Builder().headers(headers).build(),
                body.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void failedCommitChangesNeitherTheTopicNorTheQueue() throws Exception {
        try (Channel observer = stream("ledger", "ledger")) {
            observer.queueDeclare(
                    "credits",
                    true,
                    false,
                    false,
                    Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
            assertThatThrownBy(() -> commit("x".repeat(2 << 20))).hasStackTraceContaining("406");
            assertThat(observer.messageCount("credits")).isZero();
            commit("first");
            assertThat(observer.messageCount("ledger")).isEqualTo(1);
            assertThatThrownBy(() -> commit("no space")).hasStackTraceContaining("406");
            assertThat(observer.messageCount("ledger")).isEqualTo(1);
        }
    }

    private static void commit(String body) throws Exception {
        Channel channel = rabbit.createChannel();
        channel.txSelect();
        publish(channel, "ledger", body, Map.of());
        publish(channel, "credits", body, Map.of());
        channel.txCommit();
        channel.close();
    }

    @Test
    void numberedMessagesAreStoredOnceAndInOrderWithOthers() throws Exception {
        try (Channel channel = stream("outbox", "outbox")) {
            for (int i = 0; i < 300; i++) {
                Map<String, Object> id =
                        Map.of("x-deduplication-publisher", "shop", "x-deduplication-sequence", i);
                publish(channel, "outbox", "" + 2 * i, Map.of());
                publish(channel, "outbox", "" + (2 * i + 1), id);
                publish(channel, "outbox", "" + (2 * i + 1), id);
                if (i % 50 == 49) {
                    channel.waitForConfirmsOrDie(TIMEOUT_SECONDS * 1000);
                }
            }
            assertThat(channel.messageCount("outbox")).isEqualTo(600);
            assertThat(
                            records("outbox", 600).stream()
                                    .map(each -> Integer.valueOf(each.value()))
                                    .toList())
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void deadLetterThatTheTopicRejectsWaitsForOtherSettings() throws Exception {
        try (Admin admin = Admin.create(KafkaClientsTest.client(node));
                Channel channel = stream("expired", "expired")) {
            channel.queueDeclare(
                    "expiring",
                    true,
                    false,
                    false,
                    Map.of(
                            "x-message-ttl",
                            0,
                            "x-dead-letter-exchange",
                            "",
                            "x-dead-letter-routing-key",
                            "expired"));
            publish(channel, "expiring", "x".repeat(2 << 20), Map.of());
            publish(channel, "expiring", "small", Map.of());
            BlockingQueue<Delivery> inbox = read(channel, "expired", "first");
            assertThat(body(next(inbox))).isEqualTo("small");
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.TOPIC, "expired"),
                                    List.of(
                                            new AlterConfigOp(
                                                    new ConfigEntry("max.message.bytes", "3000000"),
                                                    AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            assertThat(next(inbox).getBody()).hasSize(2 << 20);
        }
    }

    @Test
    void aStreamHasTheNameOfItsTopic() {
        assertThatThrownBy(() -> stream("mine", "orders"))
                .hasStackTraceContaining("the stream must be named after its topic, 'orders'");
    }
}
