package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.Envelope;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Tests the limit on unacked deliveries per consumer and per channel.
@AmqpTest
class PrefetchTest {

    private static void ack(Channel channel, Delivery delivery) throws Exception {
        channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
    }

    /// Returns once the client has read all deliveries that the broker sent before this call.
    private static void roundTrip(Channel channel, String queue) throws Exception {
        // Deliveries run in order on the channel's own thread, so the marker arrives after all
        // earlier ones.
        String marker = channel.queueDeclare().getQueue();
        RecordingConsumer inbox = RecordingConsumer.on(channel, marker, true, Map.of());
        AmqpTestContext.send(channel, marker, queue);
        assertThat(inbox.nextText()).isEqualTo(queue);
        channel.basicCancel(inbox.getConsumerTag());
    }

    @Test
    void aConsumerGetsNoMoreThanItsPrefetch(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b", "c", "d");
        channel.basicQos(2);
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        Delivery a = inbox.next();
        assertThat(inbox.nextText()).isEqualTo("b");
        AmqpTestContext.awaitReady(channel, queue, 2);
        roundTrip(channel, queue);
        assertThat(inbox.isEmpty()).isTrue();
        ack(channel, a);
        assertThat(inbox.nextText()).isEqualTo("c");
        AmqpTestContext.awaitReady(channel, queue, 1);
        assertThat(inbox.isEmpty()).isTrue();
    }

    @Test
    void eachConsumerOfAChannelHasAPrefetchOfItsOwn(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        channel.basicQos(1);
        RecordingConsumer one = RecordingConsumer.on(channel, queue);
        channel.basicQos(2);
        RecordingConsumer other = RecordingConsumer.on(channel, queue);
        AmqpTestContext.send(channel, queue, "a", "b", "c", "d", "e");
        one.next();
        other.nextTexts(2);
        AmqpTestContext.awaitReady(channel, queue, 2);
        roundTrip(channel, queue);
        assertThat(one.isEmpty()).isTrue();
        assertThat(other.isEmpty()).isTrue();
    }

    @Test
    void aGlobalPrefetchIsSharedByTheConsumersOfAChannel(AmqpTestContext amqp, BrokerFixture broker)
            throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        String another = amqp.queue(channel);
        channel.basicQos(3, true);
        RecordingConsumer one = RecordingConsumer.on(channel, queue);
        RecordingConsumer other = RecordingConsumer.on(channel, another);
        AmqpTestContext.send(channel, queue, "a", "b", "c", "d");
        Delivery a = one.next();
        one.nextTexts(2);
        AmqpTestContext.send(channel, another, "x");
        if (!broker.isCluster()) {
            AmqpTestContext.awaitReady(channel, queue, 1);
            AmqpTestContext.awaitReady(channel, another, 1);
        }
        assertThat(other.isEmpty()).isTrue();
        channel.basicAck(a.getEnvelope().getDeliveryTag() + 2, true);
        assertThat(other.nextText()).isEqualTo("x");
        assertThat(one.nextText()).isEqualTo("d");
    }

    @Test
    void queuesAreServedRoundRobinOnAFullChannel(AmqpTestContext amqp, BrokerFixture broker)
            throws Exception {
        Channel channel = amqp.confirmChannel();
        List<String> queues = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String queue = amqp.queue(channel);
            queues.add(queue);
            for (int n = 0; n < 50; n++) {
                AmqpTestContext.send(channel, queue, "m");
            }
        }
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        channel.basicQos(1, true);
        BlockingQueue<Envelope> deliveries = new LinkedBlockingQueue<>();
        for (String queue : queues) {
            channel.basicConsume(
                    queue,
                    (consumer, delivery) -> deliveries.add(delivery.getEnvelope()),
                    consumer -> {});
        }
        List<String> served = new ArrayList<>();
        for (int n = 0; n < 150; n++) {
            Envelope next =
                    deliveries.poll(AmqpTestContext.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            assertThat(next).as("delivery " + n).isNotNull();
            served.add(next.getRoutingKey());
            channel.basicAck(next.getDeliveryTag(), false);
        }
        for (String queue : queues) {
            assertThat(AmqpTestContext.readyCount(channel, queue)).isZero();
        }
        if (broker.isMainstay()) {
            // Round-robin, except that a queue is skipped if it is not ready when polled. No queue
            // waits until both others are empty.
            assertThat(served.subList(0, 100)).containsAll(queues);
        }
    }

    @Test
    void fullChannelThrottlesAutoAckConsumersToo(AmqpTestContext amqp, BrokerFixture broker)
            throws Exception {
        Channel channel = amqp.channel();
        Channel publisher = amqp.channel();
        String queue = amqp.queue(channel);
        String another = amqp.queue(channel);
        channel.basicQos(1, true);
        RecordingConsumer one = RecordingConsumer.on(channel, queue);
        RecordingConsumer other = RecordingConsumer.on(channel, another, true, Map.of());
        AmqpTestContext.send(publisher, another, "x", "y");
        assertThat(other.nextTexts(2)).containsExactly("x", "y");
        AmqpTestContext.send(publisher, queue, "a");
        Delivery a = one.next();
        AmqpTestContext.send(publisher, another, "z");
        if (!broker.isCluster()) {
            AmqpTestContext.awaitReady(publisher, another, 1);
        }
        assertThat(other.isEmpty()).isTrue();
        ack(channel, a);
        assertThat(other.nextText()).isEqualTo("z");
    }

    @Test
    void zeroIsNoLimit(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        for (int i = 0; i < 1_000; i++) {
            AmqpTestContext.send(channel, queue, "m" + i);
        }
        channel.basicQos(0);
        assertThat(RecordingConsumer.on(channel, queue).nextTexts(1_000)).hasSize(1_000);
    }

    @Test
    void getIgnoresThePrefetch(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b", "c");
        channel.basicQos(1);
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        assertThat(inbox.nextText()).isEqualTo("a");
        assertThat(AmqpTestContext.text(channel.basicGet(queue, false))).isEqualTo("b");
        assertThat(AmqpTestContext.text(channel.basicGet(queue, false))).isEqualTo("c");
    }

    @Test
    void anAutomaticAckNeedsNoPrefetch(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b", "c");
        channel.basicQos(1);
        assertThat(RecordingConsumer.on(channel, queue, true, Map.of()).nextTexts(3))
                .containsExactly("a", "b", "c");
    }

    @Test
    void aPrefetchInBytesIsRejected(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.connection(540, "NOT_IMPLEMENTED"),
                channel,
                () -> channel.basicQos(1024, 1, false));
    }
}
