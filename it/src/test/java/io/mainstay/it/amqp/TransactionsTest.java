package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/// Tests transactional channels, whose publishes and acks take effect at the commit.
@AmqpTest
class TransactionsTest {

    @Test
    void publishedMessagesAppearWithTheCommit(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        Channel reader = amqp.channel();
        String queue = amqp.queue(channel);
        channel.txSelect();
        AmqpTestContext.send(channel, queue, "a", "b");
        // The response arrives after the broker has processed everything sent earlier on this
        // channel.
        channel.queueDeclarePassive(queue);
        assertThat(AmqpTestContext.readyCount(reader, queue)).isZero();
        channel.txCommit();
        assertThat(AmqpTestContext.drain(reader, queue)).containsExactly("a", "b");
    }

    @Test
    void rolledBackMessagesNeverAppear(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        channel.txSelect();
        AmqpTestContext.send(channel, queue, "gone");
        channel.txRollback();
        AmqpTestContext.send(channel, queue, "kept");
        channel.txCommit();
        assertThat(AmqpTestContext.drain(amqp.channel(), queue)).containsExactly("kept");
    }

    @Test
    void acknowledgementsCountWithTheCommit(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b");
        channel.txSelect();
        GetResponse a = channel.basicGet(queue, false);
        channel.basicAck(a.getEnvelope().getDeliveryTag(), false);
        channel.txCommit();
        GetResponse b = channel.basicGet(queue, false);
        channel.basicAck(b.getEnvelope().getDeliveryTag(), false);
        channel.close();
        Channel next = amqp.channel();
        AmqpTestContext.awaitReady(next, queue, 1);
        assertThat(AmqpTestContext.drain(next, queue)).containsExactly("b");
    }

    @Test
    void aRolledBackAcknowledgementMayBeGivenAgain(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a");
        channel.txSelect();
        long tag = channel.basicGet(queue, false).getEnvelope().getDeliveryTag();
        channel.basicAck(tag, false);
        channel.txRollback();
        channel.basicNack(tag, false, true);
        channel.txCommit();
        AmqpTestContext.awaitReady(channel, queue, 1);
    }

    @Test
    void recoverSkipsMessagesAckedInTheTransaction(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a", "b", "c");
        channel.txSelect();
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        inbox.next();
        long tag = inbox.next().getEnvelope().getDeliveryTag();
        inbox.next();
        channel.basicAck(tag, false);
        channel.basicRecover(true);
        assertThat(inbox.nextTexts(2)).containsExactly("a", "c");
        channel.txCommit();
        channel.close();
        Channel next = amqp.channel();
        AmqpTestContext.awaitReady(next, queue, 2);
        assertThat(AmqpTestContext.drain(next, queue)).containsExactly("a", "c");
    }

    @Test
    void ackAndPublishCommitAtomically(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String from = amqp.queue(channel);
        String to = amqp.queue(channel);
        AmqpTestContext.send(channel, from, "a");
        channel.txSelect();
        long tag = channel.basicGet(from, false).getEnvelope().getDeliveryTag();
        AmqpTestContext.send(channel, to, "b");
        channel.basicAck(tag, false);
        channel.txCommit();
        channel.close();
        Channel next = amqp.channel();
        assertThat(AmqpTestContext.drain(next, from)).isEmpty();
        assertThat(AmqpTestContext.drain(next, to)).containsExactly("b");
    }

    /// The transaction has 6 MiB, far more than one log entry holds, including a body that alone
    /// exceeds an entry.
    @Test
    void multiMegabyteTransactionIsAtomic(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        Channel reader = amqp.channel();
        String from = amqp.queue(channel);
        String to = amqp.queue(channel);
        String exchange = amqp.exchangeName();
        channel.exchangeDeclare(exchange, "fanout");
        String copy = amqp.queue(channel);
        channel.queueBind(to, exchange, "");
        channel.queueBind(copy, exchange, "");
        List<String> tickets = IntStream.range(0, 100).mapToObj(i -> "ticket" + i).toList();
        AmqpTestContext.send(channel, from, tickets.toArray(String[]::new));
        AmqpTestContext.awaitReady(reader, from, tickets.size());

        channel.txSelect();
        List<byte[]> sent = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            sent.add(body(i, i == 200 ? 2_500_000 : 10_000));
            channel.basicPublish(exchange, "", MessageProperties.PERSISTENT_BASIC, sent.getLast());
        }
        for (int i = 0; i < 60; i++) {
            GetResponse ticket = channel.basicGet(from, false);
            channel.basicAck(ticket.getEnvelope().getDeliveryTag(), false);
        }
        assertThat(AmqpTestContext.readyCount(reader, to)).isZero();
        // Messages that other channels send meanwhile are enqueued first.
        Channel other = amqp.confirmChannel();
        AmqpTestContext.send(other, to, "other");
        other.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        channel.txCommit();
        assertThat(AmqpTestContext.takeText(reader, to)).isEqualTo("other");
        for (String queue : List.of(to, copy)) {
            for (byte[] body : sent) {
                GetResponse got = reader.basicGet(queue, true);
                assertThat(got).isNotNull();
                assertThat(got.getBody()).isEqualTo(body);
                assertThat(got.getEnvelope().isRedeliver()).isFalse();
            }
            assertThat(reader.basicGet(queue, true)).isNull();
        }
        channel.close();
        AmqpTestContext.awaitReady(reader, from, 40);
        assertThat(AmqpTestContext.drain(reader, from)).isEqualTo(tickets.subList(60, 100));
    }

    @Test
    void transactionMayHaveMoreAcksThanFitInOneLogEntry(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        Channel publisher = amqp.confirmChannel();
        int messages = 20_000;
        for (int i = 0; i < messages; i++) {
            publisher.basicPublish("", queue, null, new byte[] {1});
        }
        publisher.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        channel.txSelect();
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        // Ack every second message, so that the acks do not form ranges.
        for (int i = 0; i < messages; i++) {
            long tag = inbox.next().getEnvelope().getDeliveryTag();
            if (i % 2 == 0) {
                channel.basicAck(tag, false);
            }
        }
        channel.basicPublish("", queue, null, body(0, 1_048_576));
        channel.txCommit();
        channel.close();
        Channel reader = amqp.channel();
        AmqpTestContext.awaitReady(reader, queue, messages / 2 + 1);
    }

    private static byte[] body(int seed, int bytes) {
        byte[] body = new byte[bytes];
        new Random(seed).nextBytes(body);
        return body;
    }

    @Test
    void aFullQueueFailsTheCommit(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String full =
                amqp.queue(channel, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        String other = amqp.queue(channel);
        channel.txSelect();
        AmqpTestContext.send(channel, full, "a", "b");
        AmqpTestContext.send(channel, other, "c");
        ExpectedClose.verify(
                ExpectedClose.channel(406, "partial tx completion"), channel, channel::txCommit);
        Channel reader = amqp.channel();
        assertThat(AmqpTestContext.drain(reader, full)).isEmpty();
        assertThat(AmqpTestContext.drain(reader, other)).isEmpty();
    }

    @Test
    void mandatoryMessagesAreReturnedAtTheCommit(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        List<String> returned = new CopyOnWriteArrayList<>();
        channel.addReturnListener(message -> returned.add(AmqpTestContext.text(message.getBody())));
        channel.txSelect();
        channel.basicPublish("", "it-no-such-queue", true, null, AmqpTestContext.bytes("m"));
        channel.txCommit();
        // The return arrives before the commit-ok.
        assertThat(returned).containsExactly("m");
    }

    @Test
    void aCommitWithoutSelectIsRejected(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "channel is not transactional"),
                channel,
                channel::txCommit);
        Channel other = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "channel is not transactional"),
                other,
                other::txRollback);
    }
}
