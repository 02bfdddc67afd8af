package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownSignalException;

import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;

/// Tests the timeout for a consumer that never acknowledges.
@AmqpTest
class ConsumerTimeoutTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void ackTimeoutClosesTheChannelAndRequeuesTheMessage(AmqpTestContext amqp) throws Exception {
        Channel healthy = amqp.channel();
        Channel stuck = amqp.channel();
        String queue = amqp.queue(healthy, Map.of("x-consumer-timeout", 1_000));
        RecordingConsumer inbox = RecordingConsumer.on(stuck, queue);
        AmqpTestContext.send(healthy, queue, "a", "b");
        inbox.nextTexts(2);

        Conditions.await("the channel to be closed", TIMEOUT, () -> !stuck.isOpen());

        ShutdownSignalException reason = stuck.getCloseReason();
        assertThat(reason.getReason()).isInstanceOf(AMQP.Channel.Close.class);
        AMQP.Channel.Close close = (AMQP.Channel.Close) reason.getReason();
        assertThat(close.getReplyCode()).isEqualTo(406);
        assertThat(close.getReplyText())
                .startsWith("PRECONDITION_FAILED - delivery acknowledgement on channel ")
                .contains(" timed out. Timeout value used: 1000 ms.");
        assertThat(stuck.getConnection().isOpen()).isTrue();
        AmqpTestContext.awaitReady(healthy, queue, 2);
        assertThat(healthy.basicGet(queue, true).getEnvelope().isRedeliver()).isTrue();
    }

    @Test
    void consumerThatAcksInTimeKeepsItsChannel(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        Channel stuck = amqp.channel();
        // Longer than any pause before the acknowledgement.
        Map<String, Object> arguments = Map.of("x-consumer-timeout", 8_000);
        String queue = amqp.queue(channel, arguments);
        String clock = amqp.queue(channel, arguments);
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        AmqpTestContext.send(channel, queue, "a");
        channel.basicAck(inbox.next().getEnvelope().getDeliveryTag(), false);
        // The timeout of a second consumer proves that the first queue's timeout has passed too.
        RecordingConsumer late = RecordingConsumer.on(stuck, clock);
        AmqpTestContext.send(channel, clock, "x");
        late.next();
        Conditions.await("the time-out to pass", TIMEOUT, () -> !stuck.isOpen());

        AmqpTestContext.send(channel, queue, "b");
        assertThat(inbox.nextText()).isEqualTo("b");
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void lateAckOfAFetchedMessageClosesItsChannel(AmqpTestContext amqp) throws Exception {
        Channel healthy = amqp.confirmChannel();
        String queue = amqp.queue(healthy, Map.of("x-consumer-timeout", 200));
        AmqpTestContext.sendConfirmed(healthy, queue, "m");
        Channel slow = amqp.channel();
        assertThat(slow.basicGet(queue, false)).isNotNull();
        await().atMost(AmqpTestContext.TIMEOUT)
                .until(() -> !slow.isOpen() && healthy.messageCount(queue) == 1);
        assertThat(slow.getCloseReason()).hasMessageContaining("timed out");
    }
}
