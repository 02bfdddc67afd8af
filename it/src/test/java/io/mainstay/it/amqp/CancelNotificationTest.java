package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;

import org.junit.jupiter.api.Test;

/// Tests that consumers are notified when their queue is deleted.
@AmqpTest
class CancelNotificationTest {

    @Test
    void consumerIsNotifiedThatItsQueueWasDeleted(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        amqp.channel().queueDelete(queue);
        assertThat(inbox.awaitCancelled()).isTrue();
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void deletingChannelIsNotifiedToo(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        channel.queueDelete(queue);
        assertThat(inbox.awaitCancelled()).isTrue();
    }

    @Test
    void unackedMessagesOfADeletedQueueAreHarmless(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        AmqpTestContext.send(channel, queue, "a");
        RecordingConsumer inbox = RecordingConsumer.on(channel, queue);
        long tag = inbox.next().getEnvelope().getDeliveryTag();
        amqp.channel().queueDelete(queue);
        assertThat(inbox.awaitCancelled()).isTrue();
        channel.basicAck(tag, false);
        channel.queueDeclare(queue, true, false, false, null);
        AmqpTestContext.send(channel, queue, "b");
        assertThat(AmqpTestContext.takeText(channel, queue)).isEqualTo("b");
    }
}
