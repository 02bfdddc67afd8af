package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.MessageProperties;

import org.junit.jupiter.api.Test;

/// Tests a queue that has no consumer for a while.
@AmqpTest
class BacklogTest {
    private static final int MESSAGES = Boolean.getBoolean("mainstay.long") ? 100_000 : 30_000;
    private static final int WINDOW = 1_000;

    @Test
    void allMessagesComeInOrderAfterwards(AmqpTestContext amqp) throws Exception {
        Channel publisher = amqp.channel();
        String queue = amqp.queue(publisher);
        publisher.confirmSelect();
        for (int i = 0; i < MESSAGES; i++) {
            publisher.basicPublish(
                    "",
                    queue,
                    MessageProperties.MINIMAL_PERSISTENT_BASIC,
                    AmqpTestContext.bytes(Integer.toString(i)));
            if (i % WINDOW == WINDOW - 1) {
                publisher.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
            }
        }
        assertThat(AmqpTestContext.readyCount(publisher, queue)).isEqualTo(MESSAGES);
        Channel consumer = amqp.channel();
        consumer.basicQos(WINDOW);
        RecordingConsumer inbox = RecordingConsumer.on(consumer, queue);
        for (int i = 0; i < MESSAGES; i++) {
            Delivery delivery = inbox.next();
            assertThat(AmqpTestContext.text(delivery.getBody())).isEqualTo(Integer.toString(i));
            if (i % (WINDOW / 2) == WINDOW / 2 - 1) {
                consumer.basicAck(delivery.getEnvelope().getDeliveryTag(), true);
            }
        }
        consumer.close();
        assertThat(AmqpTestContext.readyCount(publisher, queue)).isZero();
    }
}
