package io.mainstay.it.leak;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.it.stomp.RawStompClient;
import io.mainstay.testkit.Conditions;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// The lifecycles of the resources of the queue protocols.
final class QueueLifecycles {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int HOUR_MS = 3_600_000;

    private QueueLifecycles() {}

    static void publish(Channel channel, String exchange, String key, int count) throws Exception {
        channel.confirmSelect();
        for (int i = 0; i < count; i++) {
            channel.basicPublish(
                    exchange, key, MessageProperties.PERSISTENT_BASIC, new byte[2_000]);
        }
        channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
    }

    /// Leaves the messages unacked.
    private static void receive(
            Channel channel, String queue, Map<String, Object> arguments, int count)
            throws Exception {
        Semaphore received = new Semaphore(0);
        channel.basicQos(count);
        channel.basicConsume(queue, false, arguments, (_, _) -> received.release(), _ -> {});
        assertThat(received.tryAcquire(count, TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    /// Deletes a queue that has ready and unacked messages, and timers that are far from due.
    static void queue(Tenant tenant, String name) throws Exception {
        tenant.inVhost(
                "PUT messaging/policies/" + name,
                "{'pattern':'^%s$','definition':{'max-length':100}}".formatted(name));
        try (Connection connection = tenant.amqp()) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare(name, "topic", true);
            channel.queueDeclare(
                    name,
                    true,
                    false,
                    false,
                    Map.of("x-message-ttl", HOUR_MS, "x-expires", 2 * HOUR_MS));
            channel.queueBind(name, name, name + ".#");
            channel.queueBind(channel.queueDeclare().getQueue(), name, "#");
            publish(channel, name, name, 5);
            receive(channel, name, Map.of(), 2);
            tenant.inVhost("GET messaging/queues/" + name, "");
            tenant.http("http", "GET /metrics", "");
            channel.queueDelete(name);
            channel.exchangeDelete(name);
        }
        tenant.inVhost("DELETE messaging/policies/" + name, "");
    }

    /// Deletes dead letters that are stored, and others that wait for a route.
    static void deadLetters(Tenant tenant, String name) throws Exception {
        try (Connection connection = tenant.amqp()) {
            Channel channel = connection.createChannel();
            String target = name + "-dead";
            channel.queueDeclare(target, true, false, false, null);
            for (String key : List.of(target, "unroutable")) {
                channel.queueDeclare(
                        name,
                        true,
                        false,
                        false,
                        Map.of(
                                "x-queue-type", "quorum",
                                "x-message-ttl", 1,
                                "x-overflow", "reject-publish",
                                "x-dead-letter-strategy", "at-least-once",
                                "x-dead-letter-exchange", "",
                                "x-dead-letter-routing-key", key));
                publish(channel, "", name, 100);
                Conditions.await(
                        "dead letters",
                        TIMEOUT,
                        () ->
                                channel.messageCount(target) == 100
                                        && channel.basicGet(name, true) == null);
                channel.queueDelete(name);
            }
            channel.queueDelete(target);
        }
    }

    static void stream(Tenant tenant, String name) throws Exception {
        try (Connection connection = tenant.amqp()) {
            for (Map<String, Object> arguments :
                    List.<Map<String, Object>>of(
                            Map.of("x-queue-type", "stream", "x-max-age", "1h"),
                            Map.of("x-queue-type", "stream", "x-topic", name))) {
                Channel channel = connection.createChannel();
                channel.queueDeclare(name, true, false, false, arguments);
                publish(channel, "", name, 5);
                receive(channel, name, Map.of("x-stream-offset", "first"), 2);
                channel.queueDelete(name);
            }
        }
        tenant.inNamespace("DELETE messaging/topics/" + name, "");
    }

    static void delayedExchange(Tenant tenant, String name) throws Exception {
        try (Connection connection = tenant.amqp()) {
            Channel channel = connection.createChannel();
            channel.exchangeDeclare(
                    name, "x-delayed-message", true, false, Map.of("x-delayed-type", "direct"));
            channel.confirmSelect();
            channel.basicPublish(
                    name,
                    name,
                    new AMQP.BasicProperties.Builder().headers(Map.of("x-delay", HOUR_MS)).build(),
                    new byte[2_000]);
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
            channel.exchangeDelete(name);
        }
    }

    static void jms(Tenant tenant, String name) throws Exception {
        for (ConnectionFactory factory :
                List.<ConnectionFactory>of(
                        new ActiveMQConnectionFactory("tcp://" + tenant.address("openwire")),
                        new JmsConnectionFactory(
                                "amqp://"
                                        + tenant.address("amqp")
                                        + "?amqp.vhost=vhost:"
                                        + tenant.vhost()))) {
            try (var connection = factory.createConnection(tenant.user(), Tenant.PASSWORD)) {
                connection.setClientID(name);
                connection.start();
                Session session = connection.createSession(Session.SESSION_TRANSACTED);
                Topic topic = session.createTopic(name);
                MessageConsumer subscriber =
                        session.createDurableSubscriber(topic, name, "JMSPriority > 0", false);
                session.createProducer(topic).send(session.createTextMessage("m"));
                session.createProducer(session.createTemporaryQueue())
                        .send(session.createTextMessage("m"));
                session.commit();
                assertThat(subscriber.receive(TIMEOUT.toMillis())).isNotNull();
                session.commit();
                subscriber.close();
                session.unsubscribe(name);
            }
        }
    }

    static void mqtt(Tenant tenant, String name) throws Exception {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setUserName(tenant.vhost() + ":" + tenant.user());
        options.setPassword(Tenant.PASSWORD.toCharArray());
        options.setCleanSession(false);
        options.setWill(name + "/will", new byte[1], 1, false);
        try (MqttClient client =
                new MqttClient("tcp://" + tenant.address("mqtt"), name, new MemoryPersistence())) {
            Semaphore received = new Semaphore(0);
            client.connect(options);
            client.subscribe(name + "/+", 2, (_, _) -> received.release());
            client.subscribe(name + "/#", 0, (_, _) -> received.release());
            client.publish(name + "/state", new byte[100], 2, true);
            assertThat(received.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            client.publish(name + "/state", new byte[0], 1, true);
            client.disconnect(1);
        }
        tenant.inVhost("DELETE messaging/mqtt/sessions/" + name, "");
    }

    static void stomp(Tenant tenant, String name) throws Exception {
        try (RawStompClient client = new RawStompClient(tenant.node().port("stomp"))) {
            client.connect(
                    "|login:%s|passcode:%s|host:%s"
                            .formatted(tenant.user(), Tenant.PASSWORD, tenant.vhost()));
            client.call("SUBSCRIBE|id:1|destination:/topic/" + name);
            client.call("SEND|destination:/topic/" + name, "m");
            client.message();
        }
    }
}
