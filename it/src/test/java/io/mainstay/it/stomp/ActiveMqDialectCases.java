package io.mainstay.it.stomp;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.stomp.RawStompClient.Frame;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// The behaviour that STOMP clients get from both ActiveMQ and `stomp.dialect: activemq`.
abstract class ActiveMqDialectCases {
    final String name = UUID.randomUUID().toString();
    final String queue = "/queue/" + name;
    private final List<RawStompClient> clients = new ArrayList<>();

    abstract int port() throws Exception;

    @AfterEach
    void closeClients() throws IOException {
        for (RawStompClient client : clients) {
            client.close();
        }
    }

    RawStompClient connect(String headers) throws Exception {
        RawStompClient client = new RawStompClient(port());
        clients.add(client);
        return client.connect(headers);
    }

    void send(String destination, String... bodies) throws Exception {
        RawStompClient client = connect("");
        for (String body : bodies) {
            client.call("SEND|destination:" + destination + "|persistent:true|test:" + name, body);
        }
    }

    RawStompClient subscribe(String destination) throws Exception {
        RawStompClient client = connect("");
        client.call(
                "SUBSCRIBE|id:1|destination:"
                        + destination
                        + "|ack:client|activemq.prefetchSize:1");
        return client;
    }

    static Frame expect(RawStompClient client, String body) throws IOException {
        Frame message = client.message();
        assertThat(message.body()).isEqualTo(body);
        return message;
    }

    RawStompClient subscribeToDeadLetters() throws Exception {
        return subscribe("/queue/ActiveMQ.DLQ|selector:test = '" + name + "'");
    }

    @Test
    void nackMovesAMessageToTheDeadLetterQueue() throws Exception {
        send(queue, "bad", "good");
        RawStompClient client = subscribe(queue);
        Frame bad = expect(client, "bad");
        client.call("NACK|id:" + bad.header("ack"));
        expect(client, "good");
        assertThat(expect(subscribeToDeadLetters(), "bad").headers())
                .containsEntry("message-id", bad.header("message-id"))
                .containsEntry("destination", "/queue/ActiveMQ.DLQ")
                .containsEntry("original-destination", queue);
    }

    @Test
    void anyHostIsAccepted() throws Exception {
        connect("|host:broker.example");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.0", "1.1", "1.2"})
    void unsubscribeReturnsAMessageWithItsId(String version) throws Exception {
        send(queue, "a", "b");
        RawStompClient client = connect("|accept-version:" + version);
        String subscribe = "SUBSCRIBE|id:1|ack:client|activemq.prefetchSize:1|destination:" + queue;
        client.call(subscribe);
        String id = expect(client, "a").header("message-id");
        client.call("UNSUBSCRIBE|id:1");
        client.call(subscribe);
        Frame again = expect(client, "a");
        assertThat(again.header("message-id")).isEqualTo(id);
        client.call(
                version.equals("1.2")
                        ? "ACK|id:" + again.header("ack")
                        : "ACK|subscription:1|message-id:" + id);
        assertThat(expect(client, "b").header("message-id")).isNotEqualTo(id);
    }

    @Test
    void ackInATransactionFreesThePrefetchWindow() throws Exception {
        send(queue, "a", "b", "c");
        RawStompClient client = subscribe(queue);
        client.call("BEGIN|transaction:t");
        client.call("ACK|transaction:t|id:" + expect(client, "a").header("ack"));
        client.call("ACK|transaction:t|id:" + expect(client, "b").header("ack"));
        client.call("COMMIT|transaction:t");
        client.call("DISCONNECT");
        expect(subscribe(queue), "c");
    }

    @Test
    void abortedAckCanBeRepeated() throws Exception {
        send(queue, "a");
        RawStompClient client = subscribe(queue);
        String ack = "ACK|id:" + expect(client, "a").header("ack");
        client.call("BEGIN|transaction:t");
        client.call(ack + "|transaction:t");
        client.call("ABORT|transaction:t");
        client.call(ack);
        send(queue, "b");
        expect(client, "b");
    }

    @Test
    void sendToAListReachesEachDestination() throws Exception {
        RawStompClient topic = subscribe("/topic/" + name);
        send("/topic/" + name + "," + name + "a," + queue + "b, " + name + "c", "m");
        expect(topic, "m");
        for (String suffix : List.of("a", "b", "c")) {
            expect(subscribe(queue + suffix), "m");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Q.*", "Q.>", "Q.a,Q.b"})
    void subscriptionCoversExistingAndNewQueues(String pattern) throws Exception {
        send(queue + "x.a", "no match");
        send(queue + ".a", "a");
        RawStompClient client = connect("");
        client.call("SUBSCRIBE|id:1|ack:client|destination:" + pattern.replace("Q", queue));
        client.call("ACK|id:" + expect(client, "a").header("ack"));
        send(queue + ".b", "b");
        assertThat(expect(client, "b").header("destination")).isEqualTo(queue + ".b");
        client.call("UNSUBSCRIBE|id:1");
        expect(subscribe(queue + ".b"), "b");
    }

    @Test
    void messageHasJmsHeadersAndCanBeForwardedWithThem() throws Exception {
        send(queue, "m");
        Frame received = expect(subscribe(queue), "m");
        assertThat(received.headers())
                .containsEntry("expires", "0")
                .containsEntry("priority", "4")
                .doesNotContainKeys("redelivered", "content-length");
        assertThat(received.header("timestamp")).hasSize(13);
        StringBuilder forward = new StringBuilder(queue + "b");
        received.headers().forEach((key, value) -> forward.append("|" + key + ":" + value));
        send(forward.toString(), "m");
        Frame forwarded = expect(subscribe(queue + "b"), "m");
        assertThat(forwarded.header("message-id")).isNotEqualTo(received.header("message-id"));
        assertThat(forwarded.header("timestamp")).isEqualTo(received.header("timestamp"));
    }
}
