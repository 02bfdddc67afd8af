package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/// Tests that consumers with a higher priority are served first.
@AmqpTest
class ConsumerPrioritiesTest {

    @Test
    void lowerPriorityConsumersGetMessagesWhileTheHighestIsFull(AmqpTestContext amqp)
            throws Exception {
        Channel publisher = amqp.channel();
        String queue = amqp.queue(publisher);
        Channel low = amqp.channel();
        Channel high = amqp.channel();
        low.basicQos(10);
        high.basicQos(3);
        RecordingConsumer second = RecordingConsumer.on(low, queue);
        RecordingConsumer first =
                RecordingConsumer.on(high, queue, false, Map.of("x-priority", 10));
        AmqpTestContext.send(publisher, queue, "a", "b", "c", "d", "e");
        assertThat(first.nextTexts(3)).containsExactly("a", "b", "c");
        assertThat(second.nextTexts(2)).containsExactly("d", "e");
        assertThat(first.isEmpty()).isTrue();
    }

    @Test
    void negativePriorityIsBelowTheDefault(AmqpTestContext amqp) throws Exception {
        Channel publisher = amqp.channel();
        String queue = amqp.queue(publisher);
        RecordingConsumer last =
                RecordingConsumer.on(amqp.channel(), queue, false, Map.of("x-priority", -1));
        RecordingConsumer usual = RecordingConsumer.on(amqp.channel(), queue);
        AmqpTestContext.send(publisher, queue, "a", "b", "c");
        assertThat(usual.nextTexts(3)).isEqualTo(List.of("a", "b", "c"));
        assertThat(last.isEmpty()).isTrue();
    }

    @Test
    void nonNumericPriorityIsRejected(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        ExpectedClose.verify(
                ExpectedClose.channel(406, "PRECONDITION_FAILED"),
                channel,
                () -> RecordingConsumer.on(channel, queue, false, Map.of("x-priority", "high")));
    }
}
