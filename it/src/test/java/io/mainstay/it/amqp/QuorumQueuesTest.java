package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;

import org.junit.jupiter.api.Test;

import java.util.Map;

/// Tests the client-visible behaviour of the queue type `quorum`.
@AmqpTest
class QuorumQueuesTest {

    @Test
    void messageOverTheDeliveryLimitIsDeadLettered(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String dead = amqp.queue(channel);
        String queue =
                amqp.queue(
                        channel,
                        Map.of(
                                "x-queue-type",
                                "quorum",
                                "x-delivery-limit",
                                2,
                                "x-dead-letter-exchange",
                                "",
                                "x-dead-letter-routing-key",
                                dead));
        AmqpTestContext.send(channel, queue, "m");
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        for (int i = 0; i < 3; i++) {
            Delivery delivery = inbox.next();
            Map<String, Object> headers = delivery.getProperties().getHeaders();
            if (i > 0) {
                assertThat(((Number) headers.get("x-delivery-count")).intValue()).isEqualTo(i);
            }
            channel.basicNack(delivery.getEnvelope().getDeliveryTag(), false, true);
        }
        GetResponse got = AmqpTestContext.take(channel, dead);
        assertThat(got.getProps().getHeaders().get("x-first-death-reason"))
                .hasToString("delivery_limit");
    }

    /// Matches RabbitMQ 3.13, the version that the node reports. Later versions drop the message
    /// after 20 deliveries.
    @Test
    void messageIsRedeliveredWithoutLimitByDefault(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel, Map.of("x-queue-type", "quorum"));
        AmqpTestContext.send(channel, queue, "m");
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        for (int i = 0; i < 300; i++) {
            channel.basicNack(inbox.next().getEnvelope().getDeliveryTag(), false, true);
        }
        assertThat(inbox.next().getProperties().getHeaders().get("x-delivery-count"))
                .hasToString("300");
        channel.close();
        GetResponse got = AmqpTestContext.take(amqp.channel(), queue);
        assertThat(got.getProps().getHeaders().get("x-delivery-count")).hasToString("301");
    }

    @Test
    void quorumQueueMustBeDurableAndNotExclusive(AmqpTestContext amqp) throws Exception {
        Channel transientOne = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "invalid property 'non-durable'"),
                transientOne,
                () ->
                        transientOne.queueDeclare(
                                amqp.queueName(),
                                false,
                                false,
                                false,
                                Map.of("x-queue-type", "quorum")));
        Channel exclusive = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "invalid property 'exclusive-owner'"),
                exclusive,
                () ->
                        exclusive.queueDeclare(
                                amqp.queueName(),
                                true,
                                true,
                                false,
                                Map.of("x-queue-type", "quorum")));
    }

    @Test
    void redeclareWithAnotherTypeIsRejected(AmqpTestContext amqp) throws Exception {
        String queue = amqp.queue(amqp.channel(), Map.of("x-queue-type", "quorum"));
        Channel channel = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "inequivalent arg 'x-queue-type'"),
                channel,
                () ->
                        channel.queueDeclare(
                                queue, true, false, false, Map.of("x-queue-type", "classic")));
    }

    @Test
    void unknownTypeIsRejected(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "invalid arg 'x-queue-type'"),
                channel,
                () -> amqp.queue(channel, Map.of("x-queue-type", "strange")));
    }
}
