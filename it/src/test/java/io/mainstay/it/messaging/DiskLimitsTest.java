package io.mainstay.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.messaging.ProtocolClient.Content;
import io.mainstay.it.messaging.ProtocolClient.Protocol;
import io.mainstay.it.rocketmq.RemotingWireClient;
import io.mainstay.it.rocketmq.RocketMqClientVersion;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Tests the disk reserve and the quota `disk-bytes` on one node, with stock clients.
@Timeout(180)
class DiskLimitsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final TopicPartition LOGS = new TopicPartition("logs", 0);
    private static final int MESSAGE_BYTES = 100_000;

    /// Enough queues for several raft groups, so that a transaction has two phases.
    private static final int QUEUES = 8;

    @TempDir Path home;

    @Test
    void quotaBlocksEveryProtocolOfItsNamespaceUntilMessagesAreRemoved() throws Exception {
        try (var node = EmbeddedNode.start(home);
                Connection own = connect(node, "/");
                Admin kafka = kafkaAdmin(node);
                var rocketMq = new RemotingWireClient(node.rocketMqAddress());
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            ProtocolClient.subscribeAll(node);
            cli(node, "namespace create other --quota disk-bytes=1000000");
            cli(node, "vhost create other");
            cli(node, "namespace update default --quota disk-bytes=" + 3 * MESSAGE_BYTES);
            kafka.createTopics(List.of(new NewTopic(LOGS.topic(), 1, (short) 1))).all().get();
            Channel channel = own.createChannel();
            channel.queueDeclare("backlog", true, false, false, null);
            produce(node);
            publish(channel, "backlog");
            // Headers count too.
            channel.basicPublish(
                    "",
                    "backlog",
                    MessageProperties.PERSISTENT_BASIC
                            .builder()
                            .headers(Map.of("padding", "x".repeat(MESSAGE_BYTES)))
                            .build(),
                    new byte[0]);
            awaitText(node, "/api/v1/overview", "disk-quota-reached");

            assertThat(get(node, "/api/v1/namespaces/default"))
                    .containsPattern("\"disk-bytes\":30\\d{4}.*\"disk-bytes\":30\\d{4}");
            assertThat(get(node, "/metrics"))
                    .contains("mainstay_namespace_disk_used_bytes{mainstay_namespace=\"default\"}")
                    .contains("mainstay_namespace_disk_quota_bytes{mainstay_namespace=\"other\"}");
            assertTopicsReject(node, rocketMq, "disk-bytes");
            assertThat(
                            TestHttp.call(
                                            "POST",
                                            node.httpUrl() + "/api/v1/messaging/publish",
                                            "{\"routingKey\":\"backlog\",\"body\":\"m\"}")
                                    .status())
                    .isEqualTo(503);
            channel.queueDeclare("notify", true, false, false, null);
            String message =
                    """
        {"gid":"late","trans_type":"msg","retry_interval":1,"steps":[{"action":"queue:///notify"}],"payloads":["{}"]}""";
            TestHttp.call(
                    "POST", "http://127.0.0.1:" + node.dtmPort() + "/api/dtmsvr/submit", message);
            awaitText(node, "/api/v1/transactions/late", "disk-bytes");
            assertThat(channel.messageCount("notify")).isZero();
            List<Future<?>> blocked = new ArrayList<>();
            for (Protocol protocol : Protocol.values()) {
                ProtocolClient client = protocol.connect(node, false);
                blocked.add(
                        threads.submit(
                                () -> {
                                    try (client) {
                                        client.publish(new Content("late", "id", "eu"));
                                    }
                                    return null;
                                }));
            }
            try (Connection other = connect(node, "other")) {
                Channel unaffected = other.createChannel();
                unaffected.queueDeclare("backlog", true, false, false, null);
                publish(unaffected, "backlog");
            }
            // AMQP 1.0 gets no credit instead.
            Conditions.await(
                    "blocked connections",
                    TIMEOUT,
                    () ->
                            get(node, "/api/v1/messaging/connections")
                                            .split("\"blocked\"", -1)
                                            .length
                                    > 4);
            assertThat(blocked).noneMatch(Future::isDone);
            assertThat(channel.messageCount(Protocol.AMQP_091.name())).isZero();
            assertThat(channel.messageCount("backlog")).as("nothing is deleted").isEqualTo(2);

            channel.basicAck(
                    channel.basicGet("backlog", false).getEnvelope().getDeliveryTag(), false);

            for (Future<?> publish : blocked) {
                publish.get();
            }
            Conditions.awaitValue(
                    "the transaction's message", TIMEOUT, () -> channel.basicGet("notify", true));
            produce(node);
            awaitText(node, "/api/v1/overview", "disk-quota-reached");
            kafka.deleteRecords(Map.of(LOGS, RecordsToDelete.beforeOffset(2))).all().get();
            publish(channel, "backlog");
        }
    }

    @Test
    void reserveIsForEverythingButMessages() throws Exception {
        try (var node = EmbeddedNode.start(home);
                Connection connection = connect(node, "/");
                Admin kafka = kafkaAdmin(node)) {
            kafka.createTopics(List.of(new NewTopic(LOGS.topic(), 1, (short) 1))).all().get();
            produce(node);
            Channel channel = connection.createChannel();
            for (int i = 0; i < QUEUES; i++) {
                channel.queueDeclare("q" + i, true, false, false, null);
                publish(channel, "q" + i);
            }
            channel.queueDeclare(
                    "rejecting",
                    true,
                    false,
                    false,
                    Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "q0"));
            publish(channel, "rejecting");
        }
        try (var node = EmbeddedNode.start(home, "disk.reserve-bytes=1024GiB");
                Connection connection = connect(node, "/");
                Admin kafka = kafkaAdmin(node);
                var rocketMq = new RemotingWireClient(node.rocketMqAddress())) {
            awaitText(node, "/api/v1/overview", "disk-reserve-reached");
            assertTopicsReject(node, rocketMq, "disk.reserve-bytes");
            assertPublisherIsBlocked(node);
            writeOtherFeatures(node);
            kafka.alterConsumerGroupOffsets("readers", Map.of(LOGS, new OffsetAndMetadata(1)))
                    .all()
                    .get();
            kafka.deleteTopics(List.of(LOGS.topic())).all().get();

            Channel channel = connection.createChannel();
            channel.basicReject(
                    channel.basicGet("rejecting", false).getEnvelope().getDeliveryTag(), false);
            ackInOneTransaction(connection.createChannel());
            channel.queueDelete("rejecting");
            assertThat(channel.messageCount("q0")).as("dead letters are messages").isZero();
            assertThat(get(node, "/metrics")).containsPattern("dead-letter-disk-full.* 1");
        }
        try (var node = EmbeddedNode.start(home);
                Connection connection = connect(node, "/")) {
            for (int i = 0; i < QUEUES; i++) {
                assertThat(connection.createChannel().messageCount("q" + i)).isZero();
            }
        }
    }

    private static void ackInOneTransaction(Channel channel) throws Exception {
        channel.txSelect();
        for (int i = 0; i < QUEUES; i++) {
            channel.basicAck(
                    channel.basicGet("q" + i, false).getEnvelope().getDeliveryTag(), false);
        }
        channel.txCommit();
    }

    private static void assertPublisherIsBlocked(TestNode node) throws Exception {
        BlockingQueue<String> reasons = new LinkedBlockingQueue<>();
        Connection connection = connect(node, "/");
        connection.addBlockedListener(reasons::add, () -> {});
        connection.createChannel().basicPublish("", "unroutable", null, new byte[1]);
        assertThat(reasons.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("low on disk");
        connection.abort(1);
    }

    private static void assertTopicsReject(TestNode node, RemotingWireClient rocketMq, String key)
            throws Exception {
        assertThatThrownBy(() -> produce(node))
                .hasCauseInstanceOf(NotEnoughReplicasException.class)
                .hasMessageContaining(key);
        for (String properties : List.of("", "DELAY:1")) {
            assertThat(rocketMq.send(LOGS.topic(), properties, "rejected").getRemark())
                    .contains(key);
        }
        RocketMqClientVersion.configureClients();
        DefaultMQProducer producer = new DefaultMQProducer("shop");
        producer.setNamesrvAddr(node.rocketMqAddress());
        producer.start();
        try {
            // If the broker retried, every send would end with the client's timeout.
            Throwable cause =
                    Conditions.awaitValue(
                            "the broker's error",
                            TIMEOUT,
                            () ->
                                    catchThrowable(
                                                    () ->
                                                            producer.send(
                                                                    new Message(
                                                                            LOGS.topic(),
                                                                            new byte[1])))
                                            .getCause());
            assertThat(cause)
                    .isInstanceOfSatisfying(
                            MQBrokerException.class,
                            error -> assertThat(error.getResponseCode()).isEqualTo(14))
                    .hasMessageContaining(key);
        } finally {
            producer.shutdown();
        }
    }

    private static void writeOtherFeatures(TestNode node) throws Exception {
        try (Jedis redis = new Jedis("127.0.0.1", node.redisPort());
                var zooKeeper =
                        CuratorFrameworkFactory.newClient(
                                "127.0.0.1:" + node.zooKeeperPort(), new RetryOneTime(100))) {
            assertThat(redis.set("key", "value")).isEqualTo("OK");
            zooKeeper.start();
            zooKeeper.create().forPath("/lock");
        }
        cli(node, "namespace create late");
    }

    private static Connection connect(TestNode node, String vhost) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        factory.setVirtualHost(vhost);
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    private static void publish(Channel channel, String queue) throws Exception {
        channel.confirmSelect();
        channel.basicPublish(
                "", queue, MessageProperties.PERSISTENT_BASIC, new byte[MESSAGE_BYTES]);
        channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
    }

    private static Admin kafkaAdmin(TestNode node) {
        return Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort()));
    }

    private static void produce(TestNode node) throws Exception {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + node.kafkaPort(),
                        "enable.idempotence",
                        false,
                        "retries",
                        0);
        try (var producer =
                new KafkaProducer<>(
                        settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>(LOGS.topic(), new byte[MESSAGE_BYTES])).get();
        }
    }

    private static void cli(TestNode node, String line) {
        var result =
                new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl())).run(line.split(" "));
        assertThat(result.exitCode()).as(result.toString()).isZero();
    }

    private static String get(TestNode node, String path) throws Exception {
        return TestHttp.get(node.httpUrl() + path).body();
    }

    private static void awaitText(TestNode node, String path, String text) {
        Conditions.await(text, TIMEOUT, () -> get(node, path).contains(text));
    }
}
