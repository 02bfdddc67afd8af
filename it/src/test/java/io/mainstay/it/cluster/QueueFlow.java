package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Sends numbered messages along one route, and checks what its consumers receive. Its channels are
/// never reopened.
final class QueueFlow {

    enum Route {
        QUORUM,
        ONE_REPLICA,
        FIVE_REPLICAS,
        STREAM,
        TOPIC_STREAM,
        /// To two queues in one transaction.
        TRANSACTION,
        DEAD_LETTER,
        DELAYED,
        HALF_MESSAGE
    }

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// The broker publishes these messages itself. Below format level 6, a failover repeats them.
    private static final Set<Route> REPUBLISHED =
            Set.of(Route.DEAD_LETTER, Route.DELAYED, Route.HALF_MESSAGE);

    final String name;
    private final Route route;
    private final Channel publisher;
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final List<Set<Integer>> receivedByQueue = new ArrayList<>();
    private final AtomicInteger duplicates = new AtomicInteger();
    private volatile int sent;

    QueueFlow(String prefix, Route route, Connection from, Connection to) throws IOException {
        this.name = prefix + "." + route;
        this.route = route;
        this.publisher = from.createChannel();
        publisher.queueDeclare(name, true, false, false, arguments());
        if (route == Route.DELAYED) {
            publisher.exchangeDeclare(
                    name, "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        } else {
            publisher.exchangeDeclare(name, "fanout", true);
        }
        String other = name + ".other";
        if (route == Route.DEAD_LETTER) {
            publisher.queueDeclare(
                    other,
                    true,
                    false,
                    false,
                    Map.of(
                            "x-message-ttl",
                            1,
                            "x-dead-letter-exchange",
                            "",
                            "x-dead-letter-routing-key",
                            name));
        }
        publisher.queueBind(route == Route.DEAD_LETTER ? other : name, name, "");
        if (route == Route.TRANSACTION) {
            publisher.queueDeclare(other, true, false, false, null);
            publisher.queueBind(other, name, "");
            consume(to, other);
            publisher.txSelect();
        } else {
            publisher.confirmSelect();
        }
        consume(to, name);
    }

    static Connection connect(TestNode node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(node.address());
        factory.setPort(node.amqpPort());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setChannelRpcTimeout((int) TIMEOUT.toMillis());
        return factory.newConnection();
    }

    private Map<String, Object> arguments() {
        return switch (route) {
            case QUORUM -> Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", 2);
            case ONE_REPLICA -> Map.of("x-queue-type", "quorum", "x-quorum-initial-group-size", 1);
            case FIVE_REPLICAS -> Map.of("x-queue-type", "stream", "x-initial-cluster-size", 5);
            case STREAM -> Map.of("x-queue-type", "stream");
            case TOPIC_STREAM -> Map.of("x-queue-type", "stream", "x-topic", name);
            case TRANSACTION, DEAD_LETTER, DELAYED, HALF_MESSAGE -> Map.of();
        };
    }

    private void consume(Connection at, String queue) throws IOException {
        Set<Integer> received = ConcurrentHashMap.newKeySet();
        receivedByQueue.add(received);
        Channel channel = at.createChannel();
        channel.basicQos(50);
        channel.addShutdownListener(cause -> problems.add(cause.toString()));
        channel.basicConsume(
                queue,
                false,
                (_, delivery) -> {
                    int number = ByteBuffer.wrap(delivery.getBody()).getInt();
                    boolean isNew = received.add(number);
                    boolean isInOrder =
                            isNew
                                    ? number == received.size() - 1
                                    : delivery.getEnvelope().isRedeliver();
                    boolean isDuplicate = !isNew && !isInOrder;
                    if (isDuplicate) {
                        duplicates.incrementAndGet();
                    }
                    if (!isInOrder && !REPUBLISHED.contains(route)) {
                        problems.add(
                                "message %d arrived as number %d"
                                        .formatted(number, received.size() - 1));
                    }
                    channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                },
                _ -> problems.add("cancelled"));
    }

    /// Publishes a few messages, and waits until they are confirmed.
    void publish() {
        try {
            int end = sent + (route == Route.HALF_MESSAGE ? 1 : 5);
            for (int number = sent; number < end; number++) {
                publish(number);
            }
            if (route == Route.TRANSACTION) {
                publisher.txCommit();
            } else {
                publisher.waitForConfirmsOrDie(TIMEOUT.toMillis());
            }
            sent = end;
        } catch (Exception e) {
            problems.add(e + " / " + e.getCause());
            throw new IllegalStateException(e);
        }
    }

    private void publish(int number) throws Exception {
        byte[] body = ByteBuffer.allocate(100).putInt(number).array();
        String id = name + number;
        AMQP.BasicProperties.Builder properties =
                MessageProperties.PERSISTENT_BASIC.builder().messageId(id);
        if (route == Route.DELAYED) {
            properties.headers(Map.of("x-delay", 200));
        } else if (route == Route.HALF_MESSAGE) {
            publisher.basicPublish(
                    name, "", properties.headers(Map.of("x-hold", "checks")).build(), body);
            publisher.waitForConfirmsOrDie(TIMEOUT.toMillis());
            properties.headers(Map.of("x-commit", id));
        }
        publisher.basicPublish(name, "", properties.build(), body);
    }

    /// Waits until a further message, and all before it, have arrived.
    void assertProgress() {
        awaitMessage(sent);
    }

    /// Holds as long as no node has failed.
    void assertNoDuplicates() {
        assertThat(duplicates).as("duplicates in " + name).hasValue(0);
    }

    /// Like [#publish], and waits until the messages have arrived.
    void assertRoundTrip() {
        publish();
        awaitMessage(sent - 1);
    }

    private void awaitMessage(int last) {
        Conditions.await(
                "the messages of " + name,
                TIMEOUT,
                () ->
                        !problems.isEmpty()
                                || receivedByQueue.stream()
                                        .allMatch(
                                                received ->
                                                        IntStream.rangeClosed(0, last)
                                                                .allMatch(received::contains)));
        assertThat(problems).as(name).isEmpty();
    }
}
