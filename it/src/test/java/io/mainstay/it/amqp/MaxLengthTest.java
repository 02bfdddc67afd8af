package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Tests queue length limits and the three overflow modes.
@AmqpTest
class MaxLengthTest {

    @Test
    void dropHeadKeepsTheNewest(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel, Map.of("x-max-length", 3));
        channel.confirmSelect();
        AmqpTestContext.send(channel, queue, "a", "b", "c", "d", "e");
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isTrue();
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("c", "d", "e");
    }

    @Test
    void unackedMessageIsNotCounted(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel, Map.of("x-max-length", 2));
        AmqpTestContext.sendConfirmed(channel, queue, "a", "b");
        AmqpTestContext.awaitReady(channel, queue, 2);
        channel.basicGet(queue, false);
        AmqpTestContext.sendConfirmed(channel, queue, "c");
        AmqpTestContext.awaitReady(channel, queue, 2);
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("b", "c");
    }

    @Test
    void byteLimitCountsBodies(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel, Map.of("x-max-length-bytes", 10));
        AmqpTestContext.sendConfirmed(channel, queue, "12345", "67890", "x");
        AmqpTestContext.awaitReady(channel, queue, 2);
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("67890", "x");
    }

    @Test
    void rejectPublishNacksThePublisher(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue =
                amqp.queue(channel, Map.of("x-max-length", 2, "x-overflow", "reject-publish"));
        channel.confirmSelect();
        AmqpTestContext.send(channel, queue, "a", "b");
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isTrue();
        AmqpTestContext.send(channel, queue, "c");
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isFalse();
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("a", "b");
        AmqpTestContext.send(channel, queue, "d");
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isTrue();
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("d");
    }

    /// Declares a queue that dead-letters rejected publishes to the queue `dead`.
    private static String rejecting(
            AmqpTestContext amqp, Channel channel, int maxLength, String dead) throws Exception {
        return amqp.queue(
                channel,
                Map.of(
                        "x-max-length",
                        maxLength,
                        "x-overflow",
                        "reject-publish-dlx",
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        dead));
    }

    @Test
    void rejectPublishDlxDeadLettersRejectedMessages(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String dead = amqp.queue(channel);
        String queue = rejecting(amqp, channel, 1, dead);
        channel.confirmSelect();
        AmqpTestContext.send(channel, queue, "a");
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isTrue();
        AmqpTestContext.send(channel, queue, "b");
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isFalse();
        GetResponse letter = AmqpTestContext.take(channel, dead);
        assertThat(AmqpTestContext.text(letter)).isEqualTo("b");
        assertThat(letter.getProps().getHeaders().get("x-first-death-reason"))
                .hasToString("maxlen");
        assertThat(letter.getProps().getHeaders().get("x-first-death-queue")).hasToString(queue);
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("a");
    }

    @Test
    void aLargeMessageThatIsRejectedIsDeadLetteredWhole(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String dead = amqp.queue(channel);
        String queue = rejecting(amqp, channel, 0, dead);
        channel.confirmSelect();
        byte[] body = new byte[3 << 20];
        new java.util.SplittableRandom(1).nextBytes(body);
        channel.basicPublish("", queue, null, body);
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isFalse();
        assertThat(AmqpTestContext.take(channel, dead).getBody()).isEqualTo(body);
    }

    @Test
    void waitingConsumerGetsMoreMessagesThanTheLimit(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        for (int length = 0; length < 2; length++) {
            String queue = amqp.queue(channel, Map.of("x-max-length", length));
            RecordingConsumer inbox = RecordingConsumer.on(amqp.channel(), queue);
            List<String> texts = IntStream.range(0, 100).mapToObj(i -> "m" + i).toList();
            // The messages are not confirmed one by one, so they reach the queue together.
            AmqpTestContext.sendConfirmed(channel, queue, texts.toArray(String[]::new));
            assertThat(inbox.nextTexts(texts.size())).isEqualTo(texts);
        }
    }

    @Test
    void oneFullQueueOfSeveralNacksAndTheOthersKeepTheMessage(AmqpTestContext amqp)
            throws Exception {
        Channel channel = amqp.channel();
        String exchange = amqp.exchange(channel, "fanout");
        String full =
                amqp.queue(channel, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        channel.queueBind(full, exchange, "");
        String open = amqp.boundQueue(channel, exchange, "");
        channel.confirmSelect();
        channel.basicPublish(exchange, "", null, AmqpTestContext.bytes("a"));
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isTrue();
        channel.basicPublish(exchange, "", null, AmqpTestContext.bytes("b"));
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isFalse();
        AmqpTestContext.awaitReady(channel, open, 2);
        assertThat(AmqpTestContext.drain(channel, full)).containsExactly("a");
    }
}
