package io.mainstay.it.system.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.it.system.check.DeliveryHistory;
import io.mainstay.testkit.NodeProcess;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Declares and empties durable queues over AMQP 0-9-1.
public record QueueAdmin(Channel channel) implements AutoCloseable {

    public static final int TIMEOUT_MS = 120_000;

    public static QueueAdmin connect(NodeProcess node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(node.address());
        factory.setPort(node.amqpPort());
        factory.setHandshakeTimeout(TIMEOUT_MS);
        factory.setChannelRpcTimeout(TIMEOUT_MS);
        factory.setAutomaticRecoveryEnabled(false);
        Channel channel = factory.newConnection().createChannel();
        channel.confirmSelect();
        return new QueueAdmin(channel);
    }

    public void declare(String queue, Map<String, Object> arguments) throws IOException {
        channel.queueDeclare(queue, true, false, false, arguments);
    }

    /// Returns once the messages are confirmed.
    public void publish(String queue, String... texts) throws Exception {
        for (String text : texts) {
            channel.basicPublish(
                    "", queue, MessageProperties.PERSISTENT_TEXT_PLAIN, text.getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie(TIMEOUT_MS);
    }

    /// Removes all messages, and returns their bodies in order.
    public List<String> takeAll(String queue) throws IOException {
        List<String> bodies = new ArrayList<>();
        for (GetResponse next = channel.basicGet(queue, true);
                next != null;
                next = channel.basicGet(queue, true)) {
            bodies.add(new String(next.getBody(), UTF_8));
        }
        return bodies;
    }

    void takeAll(String queue, DeliveryHistory history) throws IOException {
        takeAll(queue).forEach(body -> history.onArrival(queue, Integer.parseInt(body), false));
    }

    @Override
    public void close() {
        channel.getConnection().abort(TIMEOUT_MS);
    }
}
