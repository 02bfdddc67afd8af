package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that an operation sees a message sent just before it, even if the publisher did not wait
/// for the confirm.
@AmqpTest
class UnconfirmedPublishesTest {

    private static final int TRIES = 200;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void getOnAnotherChannelSeesAnUnconfirmedMessage(boolean durable, AmqpTestContext amqp)
            throws Exception {
        Connection connection = amqp.connect();
        Channel sender = connection.createChannel();
        Channel getter = connection.createChannel();
        String queue = amqp.queueName();
        sender.queueDeclare(queue, durable, false, false, null);
        int missed = 0;
        for (int i = 0; i < TRIES; i++) {
            AmqpTestContext.send(sender, queue, "m" + i);
            GetResponse got = getter.basicGet(queue, true);
            if (got == null) {
                missed++;
                AmqpTestContext.take(getter, queue);
            } else {
                assertThat(AmqpTestContext.text(got)).isEqualTo("m" + i);
            }
        }
        assertThat(missed).isZero();
    }

    @Test
    void purgeRemovesUnconfirmedMessages(AmqpTestContext amqp) throws Exception {
        Connection connection = amqp.connect();
        Channel sender = connection.createChannel();
        Channel other = connection.createChannel();
        String queue = amqp.queue(sender);
        for (int i = 0; i < TRIES; i++) {
            AmqpTestContext.send(sender, queue, "a", "b");
            assertThat(other.queuePurge(queue).getMessageCount()).isEqualTo(2);
        }
        assertThat(other.basicGet(queue, true)).isNull();
    }

    @Test
    void countsIncludeUnconfirmedMessages(AmqpTestContext amqp) throws Exception {
        Connection connection = amqp.connect();
        Channel sender = connection.createChannel();
        Channel other = connection.createChannel();
        String queue = amqp.queue(sender);
        for (int i = 1; i <= TRIES; i++) {
            AmqpTestContext.send(sender, queue, "m");
            assertThat(AmqpTestContext.readyCount(other, queue)).isEqualTo(i);
        }
        AmqpTestContext.send(sender, queue, "last");
        assertThat(other.queueDelete(queue).getMessageCount()).isEqualTo(TRIES + 1);
    }

    @Test
    void aQueueThatWasJustSentToIsNotEmpty(AmqpTestContext amqp) throws Exception {
        Connection connection = amqp.connect();
        Channel sender = connection.createChannel();
        String queue = amqp.queue(sender);
        for (int i = 0; i < 20; i++) {
            AmqpTestContext.send(sender, queue, "m");
            Channel other = connection.createChannel();
            ExpectedClose.verify(
                    ExpectedClose.channel(
                            406, "queue '%s' in vhost '/' not empty".formatted(queue)),
                    other,
                    () -> other.queueDelete(queue, false, true));
            assertThat(sender.queuePurge(queue).getMessageCount()).isEqualTo(1);
        }
    }
}
