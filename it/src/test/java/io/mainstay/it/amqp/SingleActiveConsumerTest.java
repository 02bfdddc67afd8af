package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;

/// Tests queues that deliver to one consumer at a time.
@AmqpTest
class SingleActiveConsumerTest {
    private static final String SINGLE = "x-single-active-consumer";

    @ParameterizedTest
    @ValueSource(strings = {"classic", "quorum"})
    void standbyConsumersWaitUntilTheActiveOneCloses(String type, AmqpTestContext amqp)
            throws Exception {
        Channel publisher = amqp.channel();
        String queue = amqp.queue(publisher, Map.of(SINGLE, true, "x-queue-type", type));
        Channel first = amqp.channel();
        RecordingConsumer active = RecordingConsumer.on(first, queue);
        RecordingConsumer waiting = RecordingConsumer.on(amqp.channel(), queue);
        AmqpTestContext.send(publisher, queue, "a", "b");
        assertThat(active.nextTexts(2)).containsExactly("a", "b");
        assertThat(waiting.isEmpty()).isTrue();
        first.close();
        // The next consumer gets the first one's unacked messages in order, before newer messages.
        AmqpTestContext.send(publisher, queue, "c");
        assertThat(waiting.nextTexts(3)).isEqualTo(List.of("a", "b", "c"));
    }

    @Test
    void fullActiveConsumerStaysActive(AmqpTestContext amqp) throws Exception {
        Channel publisher = amqp.channel();
        String queue = amqp.queue(publisher, Map.of(SINGLE, true));
        Channel first = amqp.channel();
        first.basicQos(1);
        RecordingConsumer active = RecordingConsumer.on(first, queue);
        RecordingConsumer waiting = RecordingConsumer.on(amqp.channel(), queue);
        AmqpTestContext.send(publisher, queue, "a", "b");
        var a = active.next();
        AmqpTestContext.awaitReady(publisher, queue, 1);
        assertThat(waiting.isEmpty()).isTrue();
        first.basicAck(a.getEnvelope().getDeliveryTag(), false);
        assertThat(active.nextText()).isEqualTo("b");
    }

    @Test
    void getOnASingleActiveQuorumQueueIsRejected(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel, Map.of(SINGLE, true, "x-queue-type", "quorum"));
        AmqpTestContext.send(channel, queue, "m");
        ExpectedClose.verify(
                ExpectedClose.channel(
                        405,
                        "basic.get operations are not supported by quorum queues with single active consumer"),
                channel,
                () -> channel.basicGet(queue, true));
        assertThat(RecordingConsumer.on(amqp.channel(), queue).nextText()).isEqualTo("m");
    }

    @Test
    void anExclusiveConsumerIsRejected(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel, Map.of(SINGLE, true));
        ExpectedClose.verify(
                ExpectedClose.channel(403, "queue '" + queue + "' in vhost '/' in exclusive use"),
                channel,
                () ->
                        channel.basicConsume(
                                queue,
                                true,
                                "",
                                false,
                                true,
                                null,
                                new com.rabbitmq.client.DefaultConsumer(channel)));
    }
}
