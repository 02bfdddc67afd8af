package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tests that transient state needs no fsync, using requests and responses over exclusive queues.
@AmqpTest
class RequestsInMemoryTest {

    private static final int REQUESTS = 500;
    private static final Pattern SYNCS =
            Pattern.compile(
                    "^mainstay_journal_syncs_total(?:\\{[^}]*})? (\\S+)$", Pattern.MULTILINE);

    @Test
    void requestsOverExclusiveQueuesDoNotWaitForTheDisk(AmqpTestContext amqp) throws Exception {
        assumeTrue(amqp.broker().isMainstay(), "syncs are counted in our own node");
        Channel asker = amqp.confirmChannel();
        Channel server = amqp.confirmChannel();
        String requests = server.queueDeclare().getQueue();
        String responses = asker.queueDeclare().getQueue();
        RecordingConsumer asked = RecordingConsumer.on(server, requests, false, Map.of());
        RecordingConsumer answered = RecordingConsumer.on(asker, responses, false, Map.of());
        double before = syncs(amqp.broker());
        long begun = System.nanoTime();
        for (int i = 0; i < REQUESTS; i++) {
            BasicProperties request =
                    new BasicProperties.Builder()
                            .replyTo(responses)
                            .correlationId(Integer.toString(i))
                            .build();
            AmqpTestContext.publish(asker, "", requests, request, "question");
            asker.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
            Delivery question = asked.next();
            server.basicAck(question.getEnvelope().getDeliveryTag(), false);
            AmqpTestContext.publish(server, "", responses, question.getProperties(), "answer");
            server.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
            Delivery response = answered.next();
            asker.basicAck(response.getEnvelope().getDeliveryTag(), false);
            assertThat(response.getProperties().getCorrelationId()).isEqualTo(Integer.toString(i));
        }
        // Each request is two messages, so syncing before delivery would cost two syncs per
        // request. Background writes are synced ten times per second anyway.
        double anyway = 10 * (System.nanoTime() - begun) / 1e9;
        assertThat(syncs(amqp.broker()) - before).isLessThan(REQUESTS / 2.0 + anyway);
    }

    private static double syncs(BrokerFixture broker) throws Exception {
        Matcher found = SYNCS.matcher(broker.metrics());
        assertThat(found.find()).as("a count of syncs").isTrue();
        return Double.parseDouble(found.group(1));
    }
}
