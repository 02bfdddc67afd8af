package io.mainstay.it.rocketmq;

import static io.mainstay.it.rocketmq.GrpcClients.DEADLINE;
import static io.mainstay.it.rocketmq.GrpcClients.body;
import static io.mainstay.it.rocketmq.GrpcClients.consume;
import static io.mainstay.it.rocketmq.GrpcClients.message;
import static io.mainstay.it.rocketmq.GrpcClients.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs rocketmq-client-java against a node, which is a process in the long run. The clients use TLS unless a test turns it off.
class RocketMqGrpcTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    @TempDir static Path directory;
    private static TestNode node;
    private static GrpcGroupAdmin admin;

    private final GrpcClients clients = new GrpcClients(node.rocketMqGrpcAddress());

    @BeforeAll
    static void start() {
        String[] settings = {
            GrpcClients.ENABLED,
            "rocketmq.transaction-timeout-ms=200",
            "rocketmq.transaction-check-interval-ms=1000",
            "rocketmq.transaction-max-checks=100"
        };
        node =
                Boolean.getBoolean("mainstay.long")
                        ? NodeProcess.start(directory, settings)
                        : EmbeddedNode.start(directory, settings);
        admin = new GrpcGroupAdmin(node);
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
        if (node instanceof NodeProcess process) {
            assertThat(process.process().log()).doesNotContain("ERROR");
        }
    }

    @AfterEach
    void closeClients() {
        clients.close();
    }

    private void send(String topic, String... bodies) throws ClientException {
        Producer producer = clients.producer();
        for (String body : bodies) {
            producer.send(message(topic, body).setTag(body).setMessageGroup("one queue").build());
        }
    }

    private static void cli(String arguments) {
        var result =
                new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()))
                        .run(arguments.split(" "));
        assertThat(result.exitCode()).as(result.toString()).isZero();
    }

    @Test
    void largestMessageKeepsItsFieldsFromTlsToPlaintext() throws Exception {
        clients.configuration().setNamespace("shop");
        String body = "x".repeat(4 << 20);
        var receipt =
                clients.producer()
                        .send(
                                message("fields", body)
                                        .setTag("paid")
                                        .setKeys("k1", "k2")
                                        .setMessageGroup("order-1")
                                        .addProperty("city", "北京")
                                        .build());
        clients.configuration().enableSsl(false);
        SimpleConsumer consumer = clients.simple("fields", "fields");
        MessageView received = receive(consumer, 1).getFirst();
        consumer.ack(received);

        assertThat(body(received).equals(body)).isTrue();
        assertThat(received.getMessageId()).isEqualTo(receipt.getMessageId());
        assertThat(received.getTopic()).isEqualTo("fields");
        assertThat(received.getTag()).contains("paid");
        assertThat(received.getKeys()).containsExactly("k1", "k2");
        assertThat(received.getMessageGroup()).contains("order-1");
        assertThat(received.getProperties())
                .isEqualTo(Map.of("city", "北京", "__SHARDINGKEY", "order-1"));
        cli("topic show shop.fields");
    }

    @Test
    @LongTest
    void unackedMessageReturnsUntilItIsADeadLetter() throws Exception {
        admin.configure("forgetful", false, 1);
        send("unacked", "a");
        SimpleConsumer consumer = clients.simple("forgetful", "unacked");
        MessageView first = receive(consumer, 1).getFirst();
        assertThat(consumer.receive(1, SECOND)).isEmpty();
        consumer.changeInvisibleDuration(first, Duration.ofMillis(10));
        MessageView second = receive(consumer, 1).getFirst();
        assertThat(List.of(first, second))
                .map(MessageView::getDeliveryAttempt)
                .containsExactly(1, 2);
        assertThatThrownBy(() -> consumer.ack(first)).hasMessageContaining("40013");

        consumer.changeInvisibleDuration(second, Duration.ZERO);
        Conditions.await(
                "the dead letter",
                DEADLINE,
                () ->
                        consumer.receive(1, Duration.ofHours(1)).isEmpty()
                                && admin.committed("forgetful", "unacked") == 1);
        assertThat(consume(clients.simple("inspector", "%DLQ%forgetful"), 1)).containsExactly("a");
    }

    @Test
    void membersWithDifferentFiltersEachGetTheirMessages() throws Exception {
        SimpleConsumer byTag = clients.simple("split", "filtered", new FilterExpression("a || b"));
        SimpleConsumer bySql =
                clients.simple(
                        "split",
                        "filtered",
                        new FilterExpression("TAGS > 10", FilterExpressionType.SQL92));
        send("filtered", "11", "a", "9", "12", "b");
        assertThat(consume(byTag, 2)).containsExactly("a", "b");
        assertThat(consume(bySql, 2)).containsExactly("11", "12");
        bySql.subscribe("filtered", new FilterExpression("a >", FilterExpressionType.SQL92));
        assertThatThrownBy(() -> bySql.receive(1, SECOND)).hasMessageContaining("40010");
    }

    @Test
    @LongTest
    void groupWithTooManyFiltersIsRejectedAndMissesNoMessage() throws Exception {
        List<SimpleConsumer> members = new ArrayList<>();
        for (int i = 0; i < 34; i++) {
            members.add(clients.simple("crowded", "crowded", new FilterExpression("t" + i)));
        }
        send("crowded", IntStream.range(0, 34).mapToObj(i -> "t" + i).toArray(String[]::new));

        assertThatThrownBy(() -> members.getFirst().receive(1, Duration.ofHours(1)))
                .hasMessageContainingAll("40010", "33 different filters");

        members.removeFirst().close();
        for (int i = 0; i < 33; i++) {
            assertThat(consume(members.get(i), 1)).containsExactly("t" + (i + 1));
        }
    }

    @Test
    void delayedMessageIsNotEarlyAndCanBeRecalled() throws Exception {
        Producer producer = clients.producer("delayed");
        long dueMs = System.currentTimeMillis() + 500;
        producer.send(message("delayed", "soon").setDeliveryTimestamp(dueMs).build());
        var later =
                producer.send(
                        message("delayed", "later")
                                .setDeliveryTimestamp(dueMs + 3_600_000)
                                .build());
        assertThat(
                        receive(clients.simple("delayed", "delayed"), 1)
                                .getFirst()
                                .getDeliveryTimestamp())
                .contains(dueMs);
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(dueMs);
        assertThat(producer.recallMessage("delayed", later.getRecallHandle()).getMessageId())
                .isEqualTo(later.getMessageId());
        assertThatThrownBy(() -> producer.recallMessage("delayed", later.getRecallHandle()))
                .hasMessageContaining("40000");
    }

    @Test
    void onlyCommittedTransactionsAreDelivered() throws Exception {
        Producer producer = clients.producer();
        var aborted = producer.beginTransaction();
        producer.send(message("payments", "aborted").build(), aborted);
        aborted.rollback();
        assertThatThrownBy(aborted::commit).hasMessageContaining("40008");
        var committed = producer.beginTransaction();
        producer.send(message("payments", "committed").build(), committed);
        committed.commit();
        committed.commit();
        for (String check : List.of("UNKNOWN", "ROLLBACK", "COMMIT")) {
            producer.send(
                    message("payments", check).addProperty("check", check).build(),
                    producer.beginTransaction());
        }
        SimpleConsumer consumer = clients.simple("payments", "payments");
        assertThat(consume(consumer, 2)).containsExactlyInAnyOrder("committed", "COMMIT");
        assertThat(consumer.receive(1, SECOND)).isEmpty();
    }

    @Test
    void pushConsumersRetryAndThenDeadLetter() throws Exception {
        admin.configure("concurrent", false, 1);
        admin.configure("fifo", true, 1);
        send("left", "a", "bad", "b");
        send("right", "bad");
        List<String> concurrent = attempts("concurrent", "left", "right");
        List<String> fifo = attempts("fifo", "left");

        assertThat(consume(clients.simple("inspector", "%DLQ%concurrent"), 2)).containsOnly("bad");
        assertThat(consume(clients.simple("inspector", "%DLQ%fifo"), 1)).containsOnly("bad");
        admin.awaitCommitted("concurrent", "left", 3);
        admin.awaitCommitted("fifo", "left", 3);
        assertThat(concurrent)
                .containsExactlyInAnyOrder(
                        "left a 1",
                        "left b 1",
                        "left bad 1",
                        "left bad 2",
                        "right bad 1",
                        "right bad 2");
        assertThat(fifo).containsExactly("left a 1", "left bad 1", "left bad 2", "left b 1");
    }

    private List<String> attempts(String group, String... topics) throws ClientException {
        List<String> attempts = new CopyOnWriteArrayList<>();
        clients.push(
                group,
                List.of(topics),
                message -> {
                    attempts.add(
                            message.getTopic()
                                    + " "
                                    + body(message)
                                    + " "
                                    + message.getDeliveryAttempt());
                    return body(message).equals("bad")
                            ? ConsumeResult.FAILURE
                            : ConsumeResult.SUCCESS;
                });
        return attempts;
    }

    @Test
    void fifoGroupWaitsForTheAckAndObeysAReset() throws Exception {
        admin.configure("replaying", true, 16);
        send("replayed", "a", "b");
        SimpleConsumer consumer = clients.simple("replaying", "replayed");
        MessageView first = receive(consumer, 1).getFirst();
        assertThat(consumer.receive(1, SECOND)).isEmpty();
        consumer.ack(first);
        assertThat(consume(consumer, 1)).containsExactly("b");

        cli("group reset replaying replayed --to=earliest");
        assertThat(consume(consumer, 2)).containsExactly("a", "b");
    }

    @Test
    @LongTest
    void groupMovesToRemotingAndBackWithItsRetries() throws Exception {
        admin.configure("moving", false, 1_000);
        SimpleConsumer grpc = clients.simple("moving", "moved");
        send("moved", "a", "b", "bad");
        assertThat(consume(grpc, 1)).containsExactly("a");
        admin.awaitCommitted("moving", "moved", 1);

        Set<String> pulled = ConcurrentHashMap.newKeySet();
        DefaultMQPushConsumer remoting = new DefaultMQPushConsumer("moving");
        remoting.setNamesrvAddr(node.rocketMqAddress());
        remoting.setAwaitTerminationMillisWhenShutdown(DEADLINE.toMillis());
        remoting.subscribe("moved", "*");
        remoting.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> {
                            String tag = messages.getFirst().getTags();
                            pulled.add(tag);
                            context.setDelayLevelWhenNextConsume(2);
                            return tag.equals("bad")
                                    ? ConsumeConcurrentlyStatus.RECONSUME_LATER
                                    : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        remoting.start();
        try {
            admin.awaitCommitted("moving", "moved", 3);
        } finally {
            remoting.shutdown();
        }
        assertThat(pulled).containsOnly("b", "bad");

        send("moved", "c");
        Set<String> popped = new HashSet<>();
        while (popped.size() < 2) {
            popped.addAll(consume(grpc, 1));
        }
        assertThat(popped).containsOnly("bad", "c");
    }

    @Test
    @LongTest
    void backlogFromKafkaIsDeliveredOnceToCompetingConsumers() throws Exception {
        int count = 10_000;
        cli("topic create backlog --partitions=4");
        try (var kafka =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort()),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (int i = 0; i < count; i++) {
                kafka.send(new ProducerRecord<>("backlog", "" + i, "" + i));
            }
        }
        List<String> first = attempts("draining", "backlog");
        List<String> second = attempts("draining", "backlog");
        admin.awaitCommitted("draining", "backlog", count);
        assertThat(Stream.concat(first.stream(), second.stream()).distinct().count())
                .isEqualTo(count)
                .isEqualTo(first.size() + second.size());
    }

    @Test
    @LongTest
    void consumerFollowsARecreatedTopicAndADeletedGroup() throws Exception {
        send("recreated", "old", "unacked");
        SimpleConsumer consumer = clients.simple("surviving", "recreated");
        assertThat(consume(consumer, 1)).containsExactly("old");
        MessageView outdated = receive(consumer, 1).getFirst();
        cli("topic delete recreated --yes");
        send("recreated", "new");
        assertThatThrownBy(() -> consumer.ack(outdated)).hasMessageContaining("40013");
        assertThat(consume(consumer, 1)).containsExactly("new");
        cli("group delete surviving --yes");
        assertThat(consume(consumer, 1)).containsExactly("new");
    }

    @Test
    @LongTest
    void slowListenerKeepsItsMessageBeyondTheLease() throws Exception {
        send("slow", "work");
        clients.producer()
                .send(
                        message("slow", "alarm")
                                .setDeliveryTimestamp(System.currentTimeMillis() + 36_000)
                                .build());
        List<String> received = new CopyOnWriteArrayList<>();
        clients.push(
                "slow",
                List.of("slow"),
                message -> {
                    received.add(body(message));
                    Conditions.await("the alarm", DEADLINE, () -> received.contains("alarm"));
                    return ConsumeResult.SUCCESS;
                });
        admin.awaitCommitted("slow", "slow", 2);
        assertThat(received).containsExactly("work", "alarm");
    }
}
