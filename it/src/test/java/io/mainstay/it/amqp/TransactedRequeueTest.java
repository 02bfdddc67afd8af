package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;

/// Tests that a message requeued in a transaction is redelivered every time, and that a rejected
/// one is dead-lettered. Every listener with `channelTransacted` relies on this.
@AmqpTest
class TransactedRequeueTest {

    private static final List<String> FOUR = List.of("a", "b", "c", "d");

    @ParameterizedTest
    @ValueSource(strings = {"classic", "quorum"})
    void eachRequeueRedeliversTheMessage(String type, AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String dead = amqp.queue(channel);
        String queue =
                amqp.queue(
                        channel,
                        Map.of(
                                "x-queue-type",
                                type,
                                "x-dead-letter-exchange",
                                "",
                                "x-dead-letter-routing-key",
                                dead));
        AmqpTestContext.send(channel, queue, FOUR.toArray(String[]::new));
        AmqpTestContext.awaitReady(channel, queue, 4);
        channel.txSelect();
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        for (int round = 0; round < 5; round++) {
            requeueAll(channel, inbox, round > 0);
        }
        for (int i = 0; i < 4; i++) {
            Delivery delivery = inbox.next();
            channel.basicReject(delivery.getEnvelope().getDeliveryTag(), false);
            channel.txCommit();
        }
        AmqpTestContext.awaitReady(channel, dead, 4);
    }

    /// Requeues four deliveries, each in its own transaction.
    private static void requeueAll(Channel channel, RecordingConsumer inbox, boolean again)
            throws Exception {
        List<Delivery> four = List.of(inbox.next(), inbox.next(), inbox.next(), inbox.next());
        assertThat(four)
                .extracting(each -> AmqpTestContext.text(each.getBody()))
                .containsExactlyInAnyOrderElementsOf(FOUR);
        for (Delivery delivery : four) {
            assertThat(delivery.getEnvelope().isRedeliver()).isEqualTo(again);
            channel.basicNack(delivery.getEnvelope().getDeliveryTag(), false, true);
            channel.txCommit();
        }
    }

    @Test
    void requeuesAndRejectionsOfALargeTransactionTakeEffect(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        String large = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, FOUR.toArray(String[]::new));
        channel.txSelect();
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        requeueAll(channel, inbox, false);
        for (String text : List.of("first", "second")) {
            for (int i = 0; i < 4; i++) {
                Delivery delivery = inbox.next();
                boolean rejected = text.equals("second") && i > 0;
                channel.basicNack(delivery.getEnvelope().getDeliveryTag(), false, !rejected);
            }
            for (int i = 0; i < 3; i++) {
                channel.basicPublish(
                        "", large, MessageProperties.PERSISTENT_BASIC, new byte[1_000_000]);
            }
            channel.txCommit();
        }
        inbox.next();
        channel.close();
        Channel next = amqp.channel();
        AmqpTestContext.awaitReady(next, queue, 1);
        assertThat(AmqpTestContext.readyCount(next, large)).isEqualTo(6);
    }

    @Test
    void rolledBackRequeueCanBeRepeated(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, FOUR.toArray(String[]::new));
        channel.txSelect();
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        for (int round = 0; round < 3; round++) {
            long last = 0;
            for (int i = 0; i < 4; i++) {
                last = inbox.next().getEnvelope().getDeliveryTag();
            }
            channel.basicNack(last, true, false);
            channel.txRollback();
            channel.basicNack(last, true, true);
            channel.txCommit();
        }
        assertThat(inbox.nextTexts(4)).containsExactlyElementsOf(FOUR);
        // Closing the channel requeues its unacked messages once more.
        channel.close();
        assertThat(RecordingConsumer.on(amqp.channel(), queue).nextTexts(4))
                .containsExactlyElementsOf(FOUR);
    }

    @Test
    void messageFromGetIsRequeuedEachTime(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b");
        AmqpTestContext.awaitReady(channel, queue, 2);
        channel.txSelect();
        for (int round = 0; round < 4; round++) {
            GetResponse a = channel.basicGet(queue, false);
            GetResponse b = channel.basicGet(queue, false);
            assertThat(AmqpTestContext.text(a)).isEqualTo("a");
            assertThat(AmqpTestContext.text(b)).isEqualTo("b");
            channel.basicNack(b.getEnvelope().getDeliveryTag(), false, true);
            channel.txCommit();
            channel.basicNack(a.getEnvelope().getDeliveryTag(), false, true);
            channel.txCommit();
        }
        assertThat(AmqpTestContext.readyCount(channel, queue)).isEqualTo(2);
    }

    /// Two consumers read the same stream over one connection. An ack frees prefetch for the
    /// consumer that sent it.
    @Test
    void streamAckFreesPrefetchOfItsOwnReader(AmqpTestContext amqp) throws Exception {
        Connection connection = amqp.connect();
        Channel idle = connection.createChannel();
        String stream = amqp.queueName();
        idle.queueDeclare(stream, true, false, false, Map.of("x-queue-type", "stream"));
        AmqpTestContext.send(idle, stream, FOUR.toArray(String[]::new));
        Map<String, Object> first = Map.of("x-stream-offset", "first");
        idle.basicQos(1);
        RecordingConsumer idling = RecordingConsumer.on(idle, stream, false, first);
        idling.next();
        Channel busy = connection.createChannel();
        busy.basicQos(1);
        busy.txSelect();
        RecordingConsumer inbox = RecordingConsumer.on(busy, stream, false, first);
        for (String text : FOUR) {
            Delivery delivery = inbox.next();
            assertThat(AmqpTestContext.text(delivery.getBody())).isEqualTo(text);
            busy.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
            busy.txCommit();
        }
        assertThat(idling.isEmpty()).isTrue();
    }
}
