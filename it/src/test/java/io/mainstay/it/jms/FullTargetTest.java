package io.mainstay.it.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP.BasicProperties;

import io.mainstay.it.InProcessCli;
import io.mainstay.testkit.NodeProcess;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.Topic;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The messages that the broker moves wait for a full queue, in order.
class FullTargetTest extends JmsTestBase {
    @AutoClose private static NodeProcess node;

    @BeforeAll
    static void start(@TempDir Path home) {
        node = NodeProcess.start(home);
    }

    @AfterAll
    static void checkLog() {
        assertThat(node.process().log()).doesNotContain("ERROR");
    }

    @Override
    protected ConnectionFactory factory() {
        return new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port("openwire"));
    }

    @Test
    void fullQueueDoesNotDelayOtherScheduledMessages() throws Exception {
        Session session = session();
        Queue full = fill(session, name, Map.of());
        Queue other = session.createQueue(name + ".other");
        String chunked = "a".repeat(2 << 20);
        for (Queue queue : List.of(full, full, other)) {
            schedule(session, queue, chunked);
        }
        expect(session.createConsumer(other), chunked);
        expect(session.createConsumer(full), "first", chunked, chunked);
    }

    @Test
    void fullConsumerQueuesOfAVirtualTopicGetEachMessageOnce() throws Exception {
        Session session = session();
        Topic topic = session.createTopic("VirtualTopic." + name);
        List<Queue> full = new ArrayList<>();
        for (String consumer : List.of("a", "b")) {
            full.add(fill(session, "Consumer." + consumer + "." + topic.getTopicName(), Map.of()));
        }
        MessageConsumer subscriber = session.createConsumer(topic);
        send(session, topic, "1", "2");
        schedule(session, topic, "3");
        expect(subscriber, "1", "2", "3");
        send(session, topic, "last");
        for (Queue queue : full) {
            expect(session.createConsumer(queue), "first", "1", "2", "3", "last");
        }
    }

    @Test
    void deadLettersOfRejectedPublishesWaitForTheirQueue() throws Exception {
        Session session = session();
        Queue dead = fill(session, name + ".dead", Map.of());
        Queue source =
                fill(
                        session,
                        name,
                        Map.of(
                                "x-overflow",
                                "reject-publish-dlx",
                                "x-dead-letter-exchange",
                                "",
                                "x-dead-letter-routing-key",
                                dead.getQueueName()));
        for (String text : numbers(5)) {
            assertThatThrownBy(() -> send(session, source, text))
                    .isInstanceOf(ResourceAllocationException.class);
        }
        MessageConsumer consumer = session.createConsumer(dead);
        expect(consumer, "first");
        expect(consumer, numbers(5));
    }

    @Test
    void purgeDropsTheWaitingMessages() throws Exception {
        Session session = session();
        Queue full = fill(session, name, Map.of());
        Topic topic = session.createTopic(name);
        session.createConsumer(topic);
        try (var connection = amqp()) {
            var channel = connection.createChannel();
            channel.queueBind(name, "amq.topic", name);
            send(session, topic, numbers(3));
            assertThat(channel.messageCount(name)).isEqualTo(4);
            assertThat(channel.queuePurge(name).getMessageCount()).isEqualTo(4);
            assertThat(channel.messageCount(name)).isZero();
        }
        send(session, topic, "later");
        expect(session.createConsumer(full), "later");
    }

    @Test
    void getReturnsTheWaitingMessages() throws Exception {
        Session session = session();
        fill(session, name, Map.of());
        Topic topic = session.createTopic(name);
        session.createConsumer(topic);
        try (var connection = amqp()) {
            var channel = connection.createChannel();
            channel.queueBind(name, "amq.topic", name);
            send(session, topic, numbers(20));
            int count = 0;
            while (channel.basicGet(name, true) != null) {
                count++;
            }
            assertThat(count).isEqualTo(21);
        }
    }

    @Test
    void transactionNeedsNoSpaceForWhatItAcksOrRepeats() throws Exception {
        Queue full = fill(session(), name, Map.of());
        try (var connection = amqp()) {
            var channel = connection.createChannel();
            channel.txSelect();
            channel.basicAck(channel.basicGet(name, false).getEnvelope().getDeliveryTag(), false);
            for (int attempt = 0; attempt < 2; attempt++) {
                channel.basicPublish(
                        "",
                        name,
                        new BasicProperties.Builder()
                                .contentType("text/plain")
                                .headers(
                                        Map.of(
                                                "x-deduplication-publisher",
                                                "p",
                                                "x-deduplication-sequence",
                                                1))
                                .build(),
                        new byte[] {'a'});
                channel.txCommit();
            }
        }
        expect(session().createConsumer(full), "a");
    }

    @Test
    void expiredMessageOfAnAmqpQueueReachesTheDeadLetterQueue() throws Exception {
        try (var connection = amqp()) {
            connection.createChannel().queueDeclare(name, true, false, false, null);
        }
        Session session = session();
        session.createProducer(session.createQueue(name))
                .send(session.createTextMessage("late"), DeliveryMode.PERSISTENT, 4, 1);
        expect(session.createConsumer(session.createQueue("ActiveMQ.DLQ")), "late");
    }

    @Test
    void numberedScheduledMessageReachesEachOfItsQueues() throws Exception {
        Session session = session();
        Message message = session.createTextMessage("both");
        message.setLongProperty("AMQ_SCHEDULED_DELAY", 1);
        message.setStringProperty("x-deduplication-publisher", name);
        message.setLongProperty("x-deduplication-sequence", 1);
        session.createProducer(session.createQueue(name + "a," + name + "b")).send(message);
        expect(session.createConsumer(session.createQueue(name + "a")), "both");
        expect(session.createConsumer(session.createQueue(name + "b")), "both");
    }

    @Test
    void deadLetterWithAtMostOnceIsDropped() throws Exception {
        fill(session(), name, Map.of());
        try (var connection = amqp()) {
            var channel = connection.createChannel();
            for (String strategy : List.of("at-most-once", "at-least-once")) {
                channel.queueDeclare(
                        strategy,
                        true,
                        false,
                        false,
                        Map.of(
                                "x-queue-type",
                                "quorum",
                                "x-dead-letter-exchange",
                                "",
                                "x-dead-letter-routing-key",
                                name,
                                "x-dead-letter-strategy",
                                strategy));
                channel.basicPublish("", strategy, null, new byte[1]);
                channel.basicReject(
                        channel.basicGet(strategy, false).getEnvelope().getDeliveryTag(), false);
                // A deletion waits for the dead letter.
                channel.queueDelete(strategy);
                assertThat(channel.messageCount(name))
                        .isEqualTo(strategy.equals("at-most-once") ? 1 : 2);
            }
        }
    }

    @Test
    void moveIncludesTheWaitingMessages() throws Exception {
        Session session = session();
        fill(session, "Consumer.a.VirtualTopic." + name, Map.of());
        Topic topic = session.createTopic("VirtualTopic." + name);
        session.createConsumer(topic);
        send(session, topic, numbers(5));
        MessageConsumer target = session.createConsumer(session.createQueue(name));
        new InProcessCli(Map.of())
                .run(
                        "queue",
                        "move",
                        "Consumer.a.VirtualTopic." + name,
                        name,
                        "--server",
                        node.httpUrl());
        expect(target, "first");
        expect(target, numbers(5));
    }

    /// Declares a queue for one message, and sends `first` to it.
    private Queue fill(Session session, String queue, Map<String, Object> overrides)
            throws Exception {
        Map<String, Object> arguments =
                new HashMap<>(Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        arguments.putAll(overrides);
        try (var connection = amqp()) {
            connection.createChannel().queueDeclare(queue, true, false, false, arguments);
        }
        send(session, session.createQueue(queue), "first");
        return session.createQueue(queue);
    }

    private static void schedule(Session session, Destination destination, String text)
            throws JMSException {
        Message message = session.createTextMessage(text);
        message.setLongProperty("AMQ_SCHEDULED_DELAY", 1);
        session.createProducer(destination).send(message);
    }

    private static com.rabbitmq.client.Connection amqp() throws Exception {
        var factory = new com.rabbitmq.client.ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.port("amqp"));
        return factory.newConnection();
    }
}
