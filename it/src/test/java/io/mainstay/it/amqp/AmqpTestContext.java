package io.mainstay.it.amqp;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.testkit.Conditions;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/// Gives one test its broker connections and unique queue and exchange names. Deletes those queues
/// and exchanges after the test.
final class AmqpTestContext implements AutoCloseable {

    /// The timeout for anything that is expected to happen.
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final AtomicInteger NUMBERS = new AtomicInteger();
    private static final String RUN = Long.toString(System.currentTimeMillis(), 36);

    private final BrokerFixture broker;
    private final List<Connection> connections = new ArrayList<>();
    private final List<String> queues = new ArrayList<>();
    private final List<String> exchanges = new ArrayList<>();

    AmqpTestContext(BrokerFixture broker) {
        this.broker = broker;
    }

    BrokerFixture broker() {
        return broker;
    }

    /// Opens a connection that is closed after the test.
    Connection connect() throws IOException, TimeoutException {
        Connection connection = broker.factory().newConnection();
        connections.add(connection);
        return connection;
    }

    /// Opens a channel on a new connection.
    Channel channel() throws IOException, TimeoutException {
        return connect().createChannel();
    }

    /// Opens a channel in confirm mode. On RabbitMQ, a request for a message count may overtake an
    /// unconfirmed message.
    Channel confirmChannel() throws IOException, TimeoutException {
        Channel channel = channel();
        channel.confirmSelect();
        return channel;
    }

    /// Returns a queue name that no other test uses.
    String queueName() {
        String name = "it-queue-" + RUN + "-" + NUMBERS.incrementAndGet();
        queues.add(name);
        return name;
    }

    /// Returns an exchange name that no other test uses.
    String exchangeName() {
        String name = "it-exchange-" + RUN + "-" + NUMBERS.incrementAndGet();
        exchanges.add(name);
        return name;
    }

    /// Declares a durable queue.
    String queue(Channel channel, Map<String, Object> arguments) throws IOException {
        String name = queueName();
        channel.queueDeclare(name, true, false, false, arguments);
        return name;
    }

    String queue(Channel channel) throws IOException {
        return queue(channel, Map.of());
    }

    /// Declares a durable exchange.
    String exchange(Channel channel, String type, Map<String, Object> arguments)
            throws IOException {
        String name = exchangeName();
        channel.exchangeDeclare(name, type, true, false, arguments);
        return name;
    }

    String exchange(Channel channel, String type) throws IOException {
        return exchange(channel, type, Map.of());
    }

    /// Declares a durable queue and binds it.
    String boundQueue(Channel channel, String exchange, String key) throws IOException {
        String queue = queue(channel);
        channel.queueBind(queue, exchange, key);
        return queue;
    }

    /// Sends persistent text messages to a queue.
    static void send(Channel channel, String queue, String... texts) throws IOException {
        for (String text : texts) {
            publish(channel, "", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, text);
        }
    }

    /// Sends persistent text messages and waits for their confirms. The channel must be in confirm
    /// mode.
    static void sendConfirmed(Channel channel, String queue, String... texts) throws Exception {
        send(channel, queue, texts);
        channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
    }

    static void publish(
            Channel channel, String exchange, String key, BasicProperties properties, String text)
            throws IOException {
        channel.basicPublish(exchange, key, properties, bytes(text));
    }

    /// Waits for the next message and gets it with auto-ack.
    static GetResponse take(Channel channel, String queue) {
        return Conditions.awaitValue(
                "a message in " + queue, TIMEOUT, () -> channel.basicGet(queue, true));
    }

    static String takeText(Channel channel, String queue) {
        return text(take(channel, queue));
    }

    /// Gets all messages that are ready now, with auto-ack.
    static List<String> drain(Channel channel, String queue) throws IOException {
        List<String> texts = new ArrayList<>();
        for (GetResponse got = channel.basicGet(queue, true);
                got != null;
                got = channel.basicGet(queue, true)) {
            texts.add(text(got));
        }
        return texts;
    }

    /// Returns the number of ready messages.
    static int readyCount(Channel channel, String queue) throws IOException {
        return channel.queueDeclarePassive(queue).getMessageCount();
    }

    static void awaitReady(Channel channel, String queue, int messages) {
        Conditions.await(
                messages + " messages in " + queue,
                TIMEOUT,
                () -> readyCount(channel, queue) == messages);
    }

    static String text(GetResponse response) {
        return text(response.getBody());
    }

    static String text(byte[] body) {
        return new String(body, StandardCharsets.UTF_8);
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws Exception {
        try (Connection cleaner = broker.factory().newConnection()) {
            connections.forEach(Connection::abort);
            for (String queue : queues) {
                runIgnoringFailure(cleaner, channel -> channel.queueDelete(queue));
            }
            for (String exchange : exchanges) {
                runIgnoringFailure(cleaner, channel -> channel.exchangeDelete(exchange));
            }
        }
    }

    private interface Step {
        void run(Channel channel) throws IOException;
    }

    /// Uses a separate channel, because an exclusive queue that still exists makes the broker close
    /// it.
    private static void runIgnoringFailure(Connection cleaner, Step step) throws IOException {
        Channel channel = cleaner.createChannel();
        try {
            step.run(channel);
        } catch (IOException refused) {
            if (channel.isOpen()) {
                throw refused;
            }
        } finally {
            channel.abort();
        }
    }
}
