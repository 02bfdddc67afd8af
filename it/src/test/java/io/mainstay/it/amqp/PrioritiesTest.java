package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Tests priority queues.
@AmqpTest
class PrioritiesTest {

    private static void send(Channel channel, String queue, int priority, String text)
            throws Exception {
        BasicProperties properties =
                new BasicProperties.Builder().priority(priority).deliveryMode(2).build();
        AmqpTestContext.publish(channel, "", queue, properties, text);
    }

    @Test
    void higherOnesComeFirstAndEqualOnesInTheirOrder(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel, Map.of("x-max-priority", 5));
        send(channel, queue, 1, "1a");
        send(channel, queue, 3, "3a");
        AmqpTestContext.send(channel, queue, "none");
        send(channel, queue, 1, "1b");
        send(channel, queue, 5, "5a");
        send(channel, queue, 3, "3b");
        // A priority above the maximum counts as the maximum.
        send(channel, queue, 200, "200");
        AmqpTestContext.awaitReady(channel, queue, 7);
        assertThat(AmqpTestContext.drain(channel, queue))
                .containsExactly("5a", "200", "3a", "3b", "1a", "1b", "none");
    }

    @Test
    void everyByteValueIsAPriority(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel, Map.of("x-max-priority", 255));
        int[] sent = {0, 127, 255, 1, 128, 200, 254, 129, 126};
        for (int priority : sent) {
            send(channel, queue, priority, "a" + priority);
            send(channel, queue, priority, "b" + priority);
        }
        AmqpTestContext.awaitReady(channel, queue, 2 * sent.length);
        List<String> order =
                Arrays.stream(sent)
                        .boxed()
                        .sorted(Comparator.reverseOrder())
                        .flatMap(priority -> Stream.of("a" + priority, "b" + priority))
                        .toList();

        // All messages are requeued and redelivered in the same order, with the redelivered flag.
        Channel first = amqp.channel();
        RecordingConsumer inbox = RecordingConsumer.on(first, queue);
        for (String text : order) {
            assertThat(inbox.nextText()).isEqualTo(text);
        }
        first.close();
        AmqpTestContext.awaitReady(channel, queue, 2 * sent.length);

        RecordingConsumer again = RecordingConsumer.on(channel, queue);
        long tag = 0;
        for (String text : order) {
            Delivery delivery = again.next();
            assertThat(AmqpTestContext.text(delivery.getBody())).isEqualTo(text);
            assertThat(delivery.getEnvelope().isRedeliver()).isTrue();
            tag = delivery.getEnvelope().getDeliveryTag();
        }
        // One ack covers priorities below and above 128, where a byte's sign flips. It leaves out
        // only the last message.
        channel.basicAck(tag - 1, true);
        channel.basicNack(tag, false, true);
        assertThat(again.nextText()).isEqualTo("b0");
        channel.close();
        Channel last = amqp.channel();
        AmqpTestContext.awaitReady(last, queue, 1);
        assertThat(AmqpTestContext.drain(last, queue)).containsExactly("b0");
    }

    @Test
    void requeuedMessageKeepsItsPosition(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel, Map.of("x-max-priority", 5));
        send(channel, queue, 1, "low");
        send(channel, queue, 4, "high a");
        send(channel, queue, 4, "high b");
        AmqpTestContext.awaitReady(channel, queue, 3);
        GetResponse high = channel.basicGet(queue, false);
        assertThat(AmqpTestContext.text(high)).isEqualTo("high a");
        channel.basicNack(high.getEnvelope().getDeliveryTag(), false, true);
        AmqpTestContext.awaitReady(channel, queue, 3);
        assertThat(AmqpTestContext.drain(channel, queue))
                .containsExactly("high a", "high b", "low");
    }

    @Test
    void aQueueWithoutPrioritiesKeepsTheOrderAndTheProperty(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        send(channel, queue, 1, "a");
        send(channel, queue, 9, "b");
        GetResponse first = AmqpTestContext.take(channel, queue);
        assertThat(AmqpTestContext.text(first)).isEqualTo("a");
        assertThat(first.getProps().getPriority()).isEqualTo(1);
    }

    @Test
    void highestPriorityMessageGoesToAConsumerWithFreePrefetch(AmqpTestContext amqp)
            throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel, Map.of("x-max-priority", 9));
        channel.basicQos(1);
        send(channel, queue, 1, "in hand");
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        var unacked = inbox.next();
        send(channel, queue, 2, "two");
        send(channel, queue, 8, "eight");
        AmqpTestContext.awaitReady(channel, queue, 2);
        channel.basicAck(unacked.getEnvelope().getDeliveryTag(), false);
        assertThat(inbox.nextText()).isEqualTo("eight");
    }
}
