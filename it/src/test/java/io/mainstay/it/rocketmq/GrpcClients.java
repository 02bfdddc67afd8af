package io.mainstay.it.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.testkit.Conditions;

import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.MessageListener;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

import java.io.Closeable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;

/// Creates the clients of rocketmq-client-java for one node, and closes them.
public final class GrpcClients implements AutoCloseable {
    static {
        System.setProperty("rocketmq.log.root", "target/rocketmq-logs");
    }

    public static final String ENABLED = "rocketmq-grpc.enabled=true";
    static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final ClientServiceProvider PROVIDER = ClientServiceProvider.loadService();

    private final ClientConfigurationBuilder configuration;
    private final List<Closeable> clients = new ArrayList<>();

    public GrpcClients(String address) {
        configuration =
                ClientConfiguration.newBuilder().setEndpoints(address).setRequestTimeout(DEADLINE);
    }

    /// Changes apply to later clients.
    public ClientConfigurationBuilder configuration() {
        return configuration;
    }

    public static MessageBuilder message(String topic, String body) {
        return PROVIDER.newMessageBuilder().setTopic(topic).setBody(body.getBytes(UTF_8));
    }

    public static String body(MessageView message) {
        return UTF_8.decode(message.getBody()).toString();
    }

    /// Its checker gives the resolution that a message's property `check` names.
    public Producer producer(String... topics) throws ClientException {
        return own(
                PROVIDER.newProducerBuilder()
                        .setClientConfiguration(configuration.build())
                        .setTopics(topics)
                        .setTransactionChecker(
                                half ->
                                        TransactionResolution.valueOf(
                                                half.getProperties()
                                                        .getOrDefault("check", "UNKNOWN")))
                        .build());
    }

    public Producer producerWithoutRetries(String topic) throws ClientException {
        return own(
                PROVIDER.newProducerBuilder()
                        .setClientConfiguration(configuration.build())
                        .setTopics(topic)
                        .setMaxAttempts(1)
                        .build());
    }

    public SimpleConsumer simple(String group, String topic) throws ClientException {
        return simple(group, topic, FilterExpression.SUB_ALL);
    }

    SimpleConsumer simple(String group, String topic, FilterExpression filter)
            throws ClientException {
        return own(
                PROVIDER.newSimpleConsumerBuilder()
                        .setClientConfiguration(configuration.build())
                        .setConsumerGroup(group)
                        .setAwaitDuration(Duration.ofMillis(200))
                        .setSubscriptionExpressions(new HashMap<>(Map.of(topic, filter)))
                        .build());
    }

    PushConsumer push(String group, List<String> topics, MessageListener listener)
            throws ClientException {
        return own(
                PROVIDER.newPushConsumerBuilder()
                        .setClientConfiguration(configuration.build())
                        .setConsumerGroup(group)
                        .setMessageListener(listener)
                        .setSubscriptionExpressions(
                                topics.stream()
                                        .collect(
                                                Collectors.toMap(
                                                        topic -> topic,
                                                        _ -> FilterExpression.SUB_ALL)))
                        .build());
    }

    /// Receives messages without acking them.
    public static List<MessageView> receive(SimpleConsumer consumer, int count) {
        List<MessageView> received = new ArrayList<>();
        Conditions.await(
                count + " messages",
                DEADLINE,
                () -> {
                    received.addAll(consumer.receive(count - received.size(), Duration.ofHours(1)));
                    return received.size() == count;
                });
        return received;
    }

    /// Receives and acks messages, and returns their bodies.
    public static List<String> consume(SimpleConsumer consumer, int count) throws ClientException {
        List<MessageView> received = receive(consumer, count);
        for (MessageView message : received) {
            consumer.ack(message);
        }
        return received.stream().map(GrpcClients::body).toList();
    }

    private <T extends Closeable> T own(T client) {
        clients.add(client);
        return client;
    }

    /// Does not wait, because a push consumer first finishes its long polls.
    @Override
    public void close() {
        clients.forEach(
                client ->
                        Thread.startVirtualThread(
                                new FutureTask<>(
                                        () -> {
                                            client.close();
                                            return client;
                                        })));
    }
}
