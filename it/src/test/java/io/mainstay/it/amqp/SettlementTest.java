package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;

import org.junit.jupiter.api.Test;

import java.util.List;

/// Tests how deliveries are settled: by ack, nack, reject, recover, and by closing a channel or
/// connection.
@AmqpTest
class SettlementTest {

    @Test
    void anAcknowledgedMessageIsGone(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a");
        GetResponse got = channel.basicGet(queue, false);
        channel.basicAck(got.getEnvelope().getDeliveryTag(), false);
        channel.close();
        assertThat(AmqpTestContext.drain(amqp.channel(), queue)).isEmpty();
    }

    @Test
    void multipleAckCoversAllUpToTheTag(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b", "c", "d");
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        inbox.nextTexts(2);
        long third = inbox.next().getEnvelope().getDeliveryTag();
        inbox.next();
        channel.basicAck(third, true);
        channel.close();
        assertThat(texts(amqp.channel(), queue)).containsExactly("d");
    }

    @Test
    void multipleAckWithTagZeroCoversAll(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b");
        RecordingConsumer.on(channel, queue).nextTexts(2);
        channel.basicAck(0, true);
        channel.close();
        assertThat(texts(amqp.channel(), queue)).isEmpty();
    }

    @Test
    void requeuedMessageKeepsItsPositionAndIsMarkedRedelivered(AmqpTestContext amqp)
            throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b", "c");
        GetResponse a = channel.basicGet(queue, false);
        GetResponse b = channel.basicGet(queue, false);
        channel.basicNack(b.getEnvelope().getDeliveryTag(), false, true);
        channel.basicReject(a.getEnvelope().getDeliveryTag(), true);
        AmqpTestContext.awaitReady(channel, queue, 3);

        GetResponse first = AmqpTestContext.take(channel, queue);
        GetResponse second = AmqpTestContext.take(channel, queue);
        GetResponse third = AmqpTestContext.take(channel, queue);
        assertThat(
                        List.of(
                                AmqpTestContext.text(first),
                                AmqpTestContext.text(second),
                                AmqpTestContext.text(third)))
                .containsExactly("a", "b", "c");
        assertThat(first.getEnvelope().isRedeliver()).isTrue();
        assertThat(second.getEnvelope().isRedeliver()).isTrue();
        assertThat(third.getEnvelope().isRedeliver()).isFalse();
    }

    @Test
    void multipleNackRequeuesAllUpToTheTag(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b", "c");
        channel.basicGet(queue, false);
        GetResponse b = channel.basicGet(queue, false);
        channel.basicGet(queue, false);
        channel.basicNack(b.getEnvelope().getDeliveryTag(), true, true);
        AmqpTestContext.awaitReady(channel, queue, 2);
        assertThat(texts(channel, queue)).containsExactly("a", "b");
    }

    @Test
    void aRejectedMessageWithoutRequeueIsGone(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b");
        GetResponse a = channel.basicGet(queue, false);
        channel.basicReject(a.getEnvelope().getDeliveryTag(), false);
        channel.close();
        assertThat(texts(amqp.channel(), queue)).containsExactly("b");
    }

    @Test
    void requeuedMessageIsRedeliveredToTheConsumer(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        AmqpTestContext.send(channel, queue, "a");
        for (int i = 0; i < 3; i++) {
            Delivery delivery = inbox.next();
            assertThat(delivery.getEnvelope().isRedeliver()).isEqualTo(i > 0);
            channel.basicNack(delivery.getEnvelope().getDeliveryTag(), false, true);
        }
        assertThat(inbox.nextText()).isEqualTo("a");
    }

    @Test
    void recoverRequeuesAllUnackedMessages(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b");
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        assertThat(inbox.nextTexts(2)).containsExactly("a", "b");
        channel.basicRecover(true);
        Delivery again = inbox.next();
        assertThat(AmqpTestContext.text(again.getBody())).isEqualTo("a");
        assertThat(again.getEnvelope().isRedeliver()).isTrue();
        assertThat(inbox.nextText()).isEqualTo("b");
    }

    @Test
    void closingAChannelRequeuesItsUnackedMessages(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b", "c");
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        Delivery a = inbox.next();
        inbox.nextTexts(2);
        channel.basicAck(a.getEnvelope().getDeliveryTag(), false);
        channel.close();
        Channel next = amqp.channel();
        AmqpTestContext.awaitReady(next, queue, 2);
        assertThat(texts(next, queue)).containsExactly("b", "c");
    }

    @Test
    void closingAConnectionRequeuesItsUnackedMessages(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b");
        RecordingConsumer.on(channel, queue).nextTexts(2);
        channel.getConnection().abort();
        Channel next = amqp.channel();
        AmqpTestContext.awaitReady(next, queue, 2);
        assertThat(AmqpTestContext.take(next, queue).getEnvelope().isRedeliver()).isTrue();
        assertThat(AmqpTestContext.takeText(next, queue)).isEqualTo("b");
    }

    @Test
    void aCancelledConsumerMaySettleWhatItGot(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b");
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        Delivery a = inbox.next();
        Delivery b = inbox.next();
        channel.basicCancel(inbox.getConsumerTag());
        channel.basicAck(a.getEnvelope().getDeliveryTag(), false);
        channel.basicNack(b.getEnvelope().getDeliveryTag(), false, true);
        AmqpTestContext.awaitReady(channel, queue, 1);
        assertThat(texts(channel, queue)).containsExactly("b");
    }

    @Test
    void aSecondAckClosesTheChannel(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a");
        long tag = channel.basicGet(queue, false).getEnvelope().getDeliveryTag();
        channel.basicAck(tag, false);
        ExpectedClose.verify(
                ExpectedClose.channel(406, "unknown delivery tag 1"),
                channel,
                () -> channel.basicAck(tag, false));
    }

    @Test
    void aTagOfAnotherChannelClosesTheChannel(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a");
        channel.basicGet(queue, false);
        Channel other = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "unknown delivery tag 1"),
                other,
                () -> other.basicReject(1, false));
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void anAutomaticallyAcknowledgedDeliveryCannotBeAcknowledged(AmqpTestContext amqp)
            throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a");
        long tag = channel.basicGet(queue, true).getEnvelope().getDeliveryTag();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "unknown delivery tag"),
                channel,
                () -> channel.basicAck(tag, false));
    }

    private static List<String> texts(Channel channel, String queue) throws Exception {
        return AmqpTestContext.drain(channel, queue);
    }
}
