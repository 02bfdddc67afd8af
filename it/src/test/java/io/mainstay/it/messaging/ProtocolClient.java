package io.mainstay.it.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;

import io.mainstay.testkit.TestNode;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.transport.stomp.StompConnection;
import org.apache.activemq.transport.stomp.StompFrame;
import org.apache.qpid.jms.JmsConnectionFactory;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/// A stock client of one protocol, which either publishes to a common topic or consumes its protocol's durable subscription to it.
public interface ProtocolClient extends AutoCloseable {
    String TOPIC = "news.eu";
    String HOST = "127.0.0.1";
    int TIMEOUT_MS = 10_000;

    /// The fields that all protocols share. `region` is an application property.
    record Content(String text, String correlationId, String region) {}

    enum Protocol {
        AMQP_091,
        AMQP_10,
        OPENWIRE,
        STOMP,
        MQTT;

        public ProtocolClient connect(TestNode node, boolean consumes) throws Exception {
            return switch (this) {
                case AMQP_091 -> new Amqp091(node, consumes);
                case AMQP_10 ->
                        new Jms(
                                new JmsConnectionFactory(
                                        "amqp://%s:%d?jms.sendTimeout=%d"
                                                .formatted(HOST, node.amqpPort(), TIMEOUT_MS)),
                                name(),
                                consumes);
                case OPENWIRE ->
                        new Jms(
                                new ActiveMQConnectionFactory(
                                        "tcp://%s:%d?jms.sendTimeout=%d"
                                                .formatted(
                                                        HOST, node.port("openwire"), TIMEOUT_MS)),
                                name(),
                                consumes);
                case STOMP -> new Stomp(node, consumes);
                case MQTT -> new Mqtt(node, consumes);
            };
        }
    }

    /// Returns once the node has acknowledged the message.
    void publish(Content content) throws Exception;

    /// Passes the next message to the handler and then acks it. Throws if none arrives in time.
    /// The handler also learns whether it may be a redelivery. HiveMQ's client hides that flag, so
    /// every MQTT message may be one.
    void receive(BiConsumer<Content, Boolean> handler) throws Exception;

    /// Creates a persistent MQTT session, and a bound queue for each other protocol.
    static void subscribeAll(TestNode node) throws Exception {
        try (Amqp091 admin = new Amqp091(node, false);
                Mqtt mqtt = new Mqtt(node, true)) {
            for (Protocol protocol : Protocol.values()) {
                if (protocol != Protocol.MQTT) {
                    admin.channel.queueDeclare(protocol.name(), true, false, false, null);
                    admin.channel.queueBind(protocol.name(), "amq.topic", TOPIC);
                }
            }
            mqtt.client.subscribeWith().topicFilter("news/+").qos(MqttQos.AT_LEAST_ONCE).send();
        }
    }

    private static <T> T arrived(T message) throws IOException {
        if (message == null) {
            throw new IOException("No message within " + TIMEOUT_MS + " ms");
        }
        return message;
    }

    final class Amqp091 implements ProtocolClient {
        private final Channel channel;
        private final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();

        Amqp091(TestNode node, boolean consumes) throws Exception {
            var factory = new com.rabbitmq.client.ConnectionFactory();
            factory.setHost(HOST);
            factory.setPort(node.amqpPort());
            factory.setAutomaticRecoveryEnabled(false);
            channel = factory.newConnection().createChannel();
            channel.confirmSelect();
            if (consumes) {
                channel.basicConsume(
                        Protocol.AMQP_091.name(), (_, next) -> deliveries.add(next), _ -> {});
            }
        }

        @Override
        public void publish(Content content) throws Exception {
            var properties =
                    new AMQP.BasicProperties.Builder()
                            .deliveryMode(2)
                            .contentType("text/plain")
                            .correlationId(content.correlationId)
                            .headers(Map.of("region", content.region));
            channel.basicPublish(
                    "amq.topic", TOPIC, properties.build(), content.text.getBytes(UTF_8));
            channel.waitForConfirmsOrDie(TIMEOUT_MS);
        }

        @Override
        public void receive(BiConsumer<Content, Boolean> handler) throws Exception {
            Delivery next = arrived(deliveries.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            handler.accept(
                    new Content(
                            new String(next.getBody(), UTF_8),
                            next.getProperties().getCorrelationId(),
                            String.valueOf(next.getProperties().getHeaders().get("region"))),
                    next.getEnvelope().isRedeliver());
            channel.basicAck(next.getEnvelope().getDeliveryTag(), false);
        }

        @Override
        public void close() {
            channel.getConnection().abort(TIMEOUT_MS);
        }
    }

    final class Jms implements ProtocolClient {
        private final Connection connection;
        private final Session session;
        private final MessageProducer producer;
        private final MessageConsumer consumer;

        Jms(ConnectionFactory factory, String queue, boolean consumes) throws JMSException {
            connection = factory.createConnection("guest", "guest");
            try {
                session = connection.createSession(false, Session.CLIENT_ACKNOWLEDGE);
                producer = session.createProducer(session.createTopic(TOPIC));
                consumer =
                        consumes
                                ? session.createConsumer(
                                        session.createQueue(queue), "region IS NOT NULL")
                                : null;
                connection.start();
            } catch (JMSException e) {
                connection.close();
                throw e;
            }
        }

        @Override
        public void publish(Content content) throws JMSException {
            Message message = session.createTextMessage(content.text);
            message.setJMSCorrelationID(content.correlationId);
            message.setStringProperty("region", content.region);
            producer.send(message);
        }

        @Override
        public void receive(BiConsumer<Content, Boolean> handler) throws Exception {
            Message next = arrived(consumer.receive(TIMEOUT_MS));
            handler.accept(
                    new Content(
                            next.getBody(String.class),
                            next.getJMSCorrelationID(),
                            next.getStringProperty("region")),
                    next.getJMSRedelivered());
            next.acknowledge();
        }

        @Override
        public void close() throws JMSException {
            connection.close();
        }
    }

    final class Stomp implements ProtocolClient {
        private final StompConnection connection = new StompConnection();

        Stomp(TestNode node, boolean consumes) throws Exception {
            connection.open(HOST, node.port("stomp"));
            connection.connect("guest", "guest");
            if (consumes) {
                connection.subscribe("/amq/queue/" + Protocol.STOMP, "client");
            }
        }

        @Override
        public void publish(Content content) throws Exception {
            connection.send(
                    "/topic/" + TOPIC,
                    content.text,
                    null,
                    new HashMap<>(
                            Map.of(
                                    "persistent",
                                    "true",
                                    "receipt",
                                    "r",
                                    "content-type",
                                    "text/plain",
                                    "correlation-id",
                                    content.correlationId,
                                    "region",
                                    content.region)));
            expect("RECEIPT");
        }

        @Override
        public void receive(BiConsumer<Content, Boolean> handler) throws Exception {
            StompFrame next = expect("MESSAGE");
            handler.accept(
                    new Content(
                            next.getBody(),
                            next.getHeaders().get("correlation-id"),
                            next.getHeaders().get("region")),
                    "true".equals(next.getHeaders().get("redelivered")));
            connection.ack(next);
        }

        private StompFrame expect(String command) throws Exception {
            StompFrame frame = connection.receive(TIMEOUT_MS);
            if (!command.equals(frame.getAction())) {
                throw new IOException("Expected " + command + ": " + frame);
            }
            return frame;
        }

        @Override
        public void close() throws IOException {
            connection.close();
        }
    }

    final class Mqtt implements ProtocolClient {
        private final Mqtt5BlockingClient client;
        private final Mqtt5BlockingClient.Mqtt5Publishes publishes;

        Mqtt(TestNode node, boolean consumes) {
            client =
                    Mqtt5Client.builder()
                            .identifier(consumes ? "consumer" : "")
                            .serverHost(HOST)
                            .serverPort(node.port("mqtt"))
                            .buildBlocking();
            publishes = client.publishes(MqttGlobalPublishFilter.ALL, true);
            client.connectWith()
                    .cleanStart(!consumes)
                    .sessionExpiryInterval(consumes ? 3_600 : 0)
                    .send();
        }

        @Override
        public void publish(Content content) {
            client.publishWith()
                    .topic(TOPIC.replace('.', '/'))
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .contentType("text/plain")
                    .correlationData(content.correlationId.getBytes(UTF_8))
                    .userProperties()
                    .add("region", content.region)
                    .applyUserProperties()
                    .payload(content.text.getBytes(UTF_8))
                    .send();
        }

        @Override
        public void receive(BiConsumer<Content, Boolean> handler) throws Exception {
            Mqtt5Publish next =
                    arrived(publishes.receive(TIMEOUT_MS, TimeUnit.MILLISECONDS).orElse(null));
            String region =
                    next.getUserProperties().asList().stream()
                            .filter(property -> property.getName().toString().equals("region"))
                            .map(property -> property.getValue().toString())
                            .findFirst()
                            .orElse(null);
            handler.accept(
                    new Content(
                            new String(next.getPayloadAsBytes(), UTF_8),
                            next.getCorrelationData()
                                    .map(data -> UTF_8.decode(data).toString())
                                    .orElse(null),
                            region),
                    true);
            next.acknowledge();
        }

        /// Disconnects first, because the client acks the messages that have no receiver.
        @Override
        public void close() {
            try (publishes) {
                client.disconnect();
            }
        }
    }
}
