package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;

import java.util.Map;

/// Tests the expiry of messages and queues.
@AmqpTest
class TimeToLiveTest {
    private static final int HOUR_MS = 3_600_000;

    private static BasicProperties expiring(long ms) {
        return new BasicProperties.Builder().expiration(Long.toString(ms)).build();
    }

    private static void store(
            Channel channel, String queue, BasicProperties properties, String text)
            throws Exception {
        AmqpTestContext.publish(channel, "", queue, properties, text);
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
    }

    @Test
    void messageExpiresAfterTheQueueTtl(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel, Map.of("x-message-ttl", 50));
        AmqpTestContext.sendConfirmed(channel, queue, "a", "b");
        AmqpTestContext.awaitReady(channel, queue, 0);
        assertThat(channel.basicGet(queue, true)).isNull();
    }

    @Test
    void messageExpiresAfterItsOwnTtl(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel);
        store(channel, queue, expiring(50), "short");
        store(channel, queue, expiring(HOUR_MS), "long");
        AmqpTestContext.sendConfirmed(channel, queue, "for ever");
        AmqpTestContext.awaitReady(channel, queue, 2);
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("long", "for ever");
    }

    @Test
    void shorterTtlWins(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String shortQueue = amqp.queue(channel, Map.of("x-message-ttl", 50));
        store(channel, shortQueue, expiring(HOUR_MS), "m");
        String longQueue = amqp.queue(channel, Map.of("x-message-ttl", HOUR_MS));
        store(channel, longQueue, expiring(50), "m");
        AmqpTestContext.awaitReady(channel, shortQueue, 0);
        AmqpTestContext.awaitReady(channel, longQueue, 0);
    }

    @Test
    void anExpiredMessageIsNeverDeliveredFromBehindAnother(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String watch = amqp.queue(channel);
        String queue = amqp.queue(channel);
        AmqpTestContext.sendConfirmed(channel, queue, "first");
        store(channel, queue, expiring(50), "expired");
        store(channel, watch, expiring(500), "clock");
        // Once this message has expired, the other one's TTL has long passed.
        AmqpTestContext.awaitReady(channel, watch, 0);
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("first");
    }

    @Test
    void unackedMessageExpiresOnlyAfterRequeue(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String watch = amqp.queue(channel);
        String queue = amqp.queue(channel, Map.of("x-message-ttl", 200));
        // The consumer is already waiting, so the message cannot expire before it is delivered.
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        AmqpTestContext.sendConfirmed(channel, queue, "m");
        long tag = inbox.next().getEnvelope().getDeliveryTag();
        channel.basicCancel(inbox.getConsumerTag());
        store(channel, watch, expiring(600), "clock");
        AmqpTestContext.awaitReady(channel, watch, 0);
        channel.basicNack(tag, false, true);
        AmqpTestContext.awaitReady(channel, queue, 0);
        assertThat(channel.basicGet(queue, true)).isNull();
    }

    @Test
    void zeroTtlDeliversOnlyToWaitingConsumers(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel, Map.of("x-message-ttl", 0));
        AmqpTestContext.sendConfirmed(channel, queue, "nobody waits");
        assertThat(channel.basicGet(queue, true)).isNull();
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        AmqpTestContext.sendConfirmed(channel, queue, "somebody waits");
        assertThat(inbox.nextText()).isEqualTo("somebody waits");
    }

    @Test
    void waitingConsumerGetsAMessageHoweverShortItsTtl(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel);
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        for (int i = 0; i < 20; i++) {
            store(channel, queue, expiring(1), "m" + i);
            assertThat(inbox.nextText()).isEqualTo("m" + i);
        }
    }

    @Test
    void nonNumericTtlIsRejected(AmqpTestContext amqp) throws Exception {
        for (String wrong : new String[] {"soon", "-1", "1.5"}) {
            Channel channel = amqp.channel();
            String queue = amqp.queue(channel);
            BasicProperties properties = new BasicProperties.Builder().expiration(wrong).build();
            ExpectedClose.verify(
                    ExpectedClose.channel(406, "invalid expiration '" + wrong + "'"),
                    channel,
                    () -> AmqpTestContext.publish(channel, "", queue, properties, "m"));
        }
    }

    @Test
    void unusedQueueExpires(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel, Map.of("x-expires", 200));
        AmqpTestContext.publish(channel, "", queue, MessageProperties.MINIMAL_BASIC, "m");
        awaitGone(amqp, queue);
    }

    @Test
    void queueWithAConsumerDoesNotExpire(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String watch = amqp.queue(channel);
        // Longer than any pause before the consumer starts.
        String queue = amqp.queue(channel, Map.of("x-expires", 6_000));
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        store(channel, watch, expiring(7_000), "clock");
        AmqpTestContext.awaitReady(channel, watch, 0);
        AmqpTestContext.sendConfirmed(channel, queue, "still there");
        assertThat(inbox.nextText()).isEqualTo("still there");
        channel.close();
        awaitGone(amqp, queue);
    }

    private static void awaitGone(AmqpTestContext amqp, String queue) throws Exception {
        // A passive declare would count as use of the queue, but a publish does not. A returned
        // message shows that the queue has expired.
        Channel publisher = amqp.channel();
        var returned = new java.util.concurrent.CountDownLatch(1);
        publisher.addReturnListener(message -> returned.countDown());
        Conditions.await(
                "the queue to go",
                AmqpTestContext.TIMEOUT,
                () -> {
                    publisher.basicPublish("", queue, true, null, new byte[0]);
                    return returned.getCount() == 0;
                });
    }
}
