package io.mainstay.it.stomp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.it.EmbeddedNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;

/// Runs the shared cases, and those that ActiveMQ lacks, with `stomp.dialect: activemq`.
class StompActiveMqDialectTest extends ActiveMqDialectCases {
    private static EmbeddedNode node;
    private static Connection amqp;
    private static Channel channel;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        node = EmbeddedNode.start(home, "stomp.dialect=activemq");
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        amqp = factory.newConnection();
        channel = amqp.createChannel();
    }

    @AfterAll
    static void stop() {
        amqp.abort();
        node.close();
    }

    @Override
    int port() {
        return node.port("stomp");
    }

    @ParameterizedTest
    @ValueSource(strings = {",b", ".>", ".*"})
    void queueWithSuchANameIsReachable(String suffix) throws Exception {
        channel.queueDeclare(name + suffix, true, false, false, null);
        String literal = "/amq" + queue + suffix;
        send(literal, "m");
        assertThat(expect(subscribe(literal), "m").header("destination")).isEqualTo(literal);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SEND|destination:/queue/a.>",
                "SEND|destination:/topic/a.*",
                "SEND|destination:/queue/a,",
                "SUBSCRIBE|destination:/queue/a.>.b",
                "SUBSCRIBE|destination:/topic/a.#",
                "SUBSCRIBE|destination:/queue/a.>|browser:true",
                "SUBSCRIBE|destination:/temp-queue/a,b",
                "SUBSCRIBE|destination:/queue/Consumer.A.VirtualTopic.>",
                "ACK|id:unknown"
            })
    void frameWithoutActiveMqsMeaningIsRejected(String frame) throws Exception {
        assertThat(connect("").fail(frame).header("message"))
                .isIn("not_implemented", "precondition_failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "|transaction:t"})
    void nackDeadLettersFromAQueueOfAnotherProtocol(String transaction) throws Exception {
        channel.queueDelete("ActiveMQ.DLQ");
        channel.queueDeclare(name, true, false, false, null);
        send(queue, "m");
        RawStompClient client = subscribe(queue);
        client.call("BEGIN|transaction:t");
        client.call("NACK|id:" + expect(client, "m").header("ack") + transaction);
        client.call("COMMIT|transaction:t");
        RawStompClient deadLetters = subscribeToDeadLetters();
        deadLetters.fail("NACK|id:" + expect(deadLetters, "m").header("ack"));
        expect(subscribeToDeadLetters(), "m");
    }

    @Test
    void nackKeepsTheMessageIfTheDeadLetterQueueIsDeletedBeforeTheCommit() throws Exception {
        send(queue, "m");
        RawStompClient client = subscribe(queue);
        client.call("BEGIN|transaction:t");
        client.call("NACK|transaction:t|id:" + expect(client, "m").header("ack"));
        channel.queueDelete("ActiveMQ.DLQ");
        client.call("COMMIT|transaction:t");
        client.call("NACK|id:" + expect(client, "m").header("ack"));
        expect(subscribeToDeadLetters(), "m");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/topic/NAME",
                "/queue/NAME|x-dead-letter-exchange:amq.direct",
                "/queue/NAME|x-dead-letter-exchange:missing|x-queue-type:quorum|x-delivery-limit:1"
            })
    void nackWithoutADeadLetterRouteUsesTheDefaultQueue(String template) throws Exception {
        String destination = template.replace("NAME", name);
        RawStompClient client = subscribe(destination);
        send(destination, "m");
        client.call("NACK|id:" + expect(client, "m").header("ack"));
        expect(subscribeToDeadLetters(), "m");
    }

    @Test
    void nackUsesTheDeadLetterSettingsOfTheQueue() throws Exception {
        RawStompClient deadLetters = subscribe(queue + "dead");
        RawStompClient client =
                subscribe(
                        queue
                                + "|x-dead-letter-exchange:|x-dead-letter-routing-key:"
                                + name
                                + "dead");
        send(queue, "m");
        client.call("NACK|requeue:true|id:" + expect(client, "m").header("ack"));
        client.call("NACK|id:" + expect(client, "m").header("ack"));
        expect(deadLetters, "m");
    }

    @Test
    void sendToAListIsAtomic() throws Exception {
        send(queue + "full|x-max-length:1|x-overflow:reject-publish", "m");
        connect("").fail("SEND|persistent:true|destination:" + queue + "," + queue + "full");
        send(queue, "first");
        expect(subscribe(queue), "first");
    }

    @Test
    void wildcardSurvivesTheDeletionOfAQueue() throws Exception {
        send(queue + ".a", "old");
        RawStompClient client = subscribe(queue + ".>");
        client.call("ACK|id:" + expect(client, "old").header("ack"));
        channel.queueDelete(name + ".a");
        send(queue + ".a", "new");
        expect(client, "new");
    }

    @Test
    void wildcardSkipsDurableSubscriptions() throws Exception {
        RawStompClient owner = connect("|client-id:" + name);
        owner.call("SUBSCRIBE|id:1|activemq.subscriptionName:s|destination:/topic/" + name);
        owner.call("DISCONNECT");
        subscribe("/queue/*.*." + name + ".s");
        assertThat(channel.consumerCount("jms.durable." + name + ".s")).isZero();
    }

    @Test
    void prefetchLimitLeavesMessagesToOtherConsumers() throws Exception {
        send(queue, "a", "b", "c");
        RawStompClient client = subscribe(queue);
        client.call("ACK|id:" + expect(client, "a").header("ack"));
        expect(client, "b");
        expect(subscribe(queue), "c");
    }

    @Test
    void messageWithoutAnIdGetsAStableOne() throws Exception {
        RawStompClient client = subscribe(queue);
        channel.basicPublish("", name, null, new byte[0]);
        String id = client.message().header("message-id");
        client.call("DISCONNECT");
        assertThat(subscribe(queue).message().header("message-id")).isEqualTo(id);
    }
}
