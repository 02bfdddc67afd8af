package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/// Tests the dead-lettering of rejected, expired and overflowing messages, and the headers that
/// record their history.
@AmqpTest
class DeadLettersTest {

    /// Declares a queue that dead-letters to `target` through the default exchange.
    private static String queueTo(
            AmqpTestContext amqp, Channel channel, String target, Map<String, Object> more)
            throws Exception {
        Map<String, Object> arguments = new HashMap<>(more);
        arguments.put("x-dead-letter-exchange", "");
        arguments.put("x-dead-letter-routing-key", target);
        return amqp.queue(channel, arguments);
    }

    private static void reject(Channel channel, String queue) {
        GetResponse got =
                Conditions.awaitValue(
                        "a message", AmqpTestContext.TIMEOUT, () -> channel.basicGet(queue, false));
        try {
            channel.basicReject(got.getEnvelope().getDeliveryTag(), false);
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> deaths(GetResponse dead) {
        return (List<Map<String, Object>>) dead.getProps().getHeaders().get("x-death");
    }

    @Test
    void deathEntriesWithoutACountAreDropped(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String dead = amqp.queue(channel);
        String queue = queueTo(amqp, channel, dead, Map.of());
        Map<String, Object> early = Map.of("queue", "q-of-old", "reason", "rejected");
        BasicProperties sent =
                new BasicProperties.Builder()
                        .headers(Map.of("x-death", List.of(early, early)))
                        .build();
        AmqpTestContext.publish(channel, "", queue, sent, "m");
        reject(channel, queue);
        assertThat(deaths(AmqpTestContext.take(channel, dead)))
                .singleElement()
                .satisfies(death -> assertThat(death.get("queue")).hasToString(queue));
    }

    /// More messages than are published at once, or bodies that must be read from disk.
    @ParameterizedTest
    @CsvSource({"3000, 10, true", "3000, 10, false", "5, 2000000, false"})
    void messagesThatWereRejectedBeforeTheQueueIsDeletedAreDeadLettered(
            int count, int bytes, boolean autoDelete, AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String dead = amqp.queue(channel);
        String queue = dead + ".source";
        channel.queueDeclare(
                queue,
                true,
                false,
                autoDelete,
                Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", dead));
        AtomicLong lastTag = new AtomicLong();
        String consumer =
                channel.basicConsume(
                        queue,
                        false,
                        (_, delivery) -> lastTag.set(delivery.getEnvelope().getDeliveryTag()),
                        _ -> {});
        for (int i = 0; i < count; i++) {
            channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, new byte[bytes]);
        }
        Conditions.await("all deliveries", AmqpTestContext.TIMEOUT, () -> lastTag.get() == count);

        channel.basicNack(count, true, false);
        if (autoDelete) {
            channel.basicCancel(consumer);
        } else {
            channel.queueDelete(queue);
        }

        Conditions.await(
                "all dead letters",
                AmqpTestContext.TIMEOUT,
                () -> channel.messageCount(dead) >= count);
        assertThat(channel.messageCount(dead)).isEqualTo(count);
    }

    @Test
    void rejectedMessageCarriesDeathHeaders(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String dead = amqp.queue(channel);
        String queue = queueTo(amqp, channel, dead, Map.of());
        BasicProperties sent =
                new BasicProperties.Builder()
                        .messageId("id")
                        .headers(Map.of("mine", 1))
                        .deliveryMode(2)
                        .build();
        AmqpTestContext.publish(channel, "", queue, sent, "m");
        reject(channel, queue);

        GetResponse got = AmqpTestContext.take(channel, dead);
        assertThat(AmqpTestContext.text(got)).isEqualTo("m");
        assertThat(got.getEnvelope().getRoutingKey()).isEqualTo(dead);
        assertThat(got.getProps().getMessageId()).isEqualTo("id");
        Map<String, Object> headers = got.getProps().getHeaders();
        assertThat(headers.get("mine")).isEqualTo(1);
        assertThat(headers.get("x-first-death-reason")).hasToString("rejected");
        assertThat(headers.get("x-first-death-queue")).hasToString(queue);
        assertThat(headers.get("x-first-death-exchange")).hasToString("");
        assertThat(deaths(got)).hasSize(1);
        Map<String, Object> death = deaths(got).getFirst();
        assertThat(death.get("count")).isEqualTo(1L);
        assertThat(death.get("reason")).hasToString("rejected");
        assertThat(death.get("queue")).hasToString(queue);
        assertThat(death.get("exchange")).hasToString("");
        assertThat(death.get("time")).isInstanceOf(Date.class);
        assertThat((List<?>) death.get("routing-keys")).hasToString("[" + queue + "]");
    }

    @Test
    void expiredMessageLosesItsExpirationAndRecordsTheOriginal(AmqpTestContext amqp)
            throws Exception {
        Channel channel = amqp.channel();
        String dead = amqp.queue(channel);
        String queue = queueTo(amqp, channel, dead, Map.of());
        BasicProperties sent = new BasicProperties.Builder().expiration("50").build();
        AmqpTestContext.publish(channel, "", queue, sent, "m");
        GetResponse got = AmqpTestContext.take(channel, dead);
        assertThat(got.getProps().getExpiration()).isNull();
        Map<String, Object> death = deaths(got).getFirst();
        assertThat(death.get("reason")).hasToString("expired");
        assertThat(death.get("original-expiration")).hasToString("50");
    }

    @Test
    void messageExpiredByQueueTtlIsDeadLettered(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String dead = amqp.queue(channel);
        String queue = queueTo(amqp, channel, dead, Map.of("x-message-ttl", 50));
        AmqpTestContext.send(channel, queue, "a", "b", "c");
        AmqpTestContext.awaitReady(channel, dead, 3);
        assertThat(AmqpTestContext.drain(channel, dead)).containsExactly("a", "b", "c");
    }

    @Test
    void overflowIsDeadLetteredFromTheHead(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String dead = amqp.queue(channel);
        String queue = queueTo(amqp, channel, dead, Map.of("x-max-length", 2));
        AmqpTestContext.send(channel, queue, "a", "b", "c");
        GetResponse got = AmqpTestContext.take(channel, dead);
        assertThat(AmqpTestContext.text(got)).isEqualTo("a");
        assertThat(deaths(got).getFirst().get("reason")).hasToString("maxlen");
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("b", "c");
    }

    @Test
    void originalRoutingKeyIsKeptWithoutADeadLetterKey(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String exchange = amqp.exchange(channel, "topic");
        String dead = amqp.boundQueue(channel, exchange, "order.*");
        String queue = amqp.queue(channel, Map.of("x-dead-letter-exchange", exchange));
        String entry = amqp.exchange(channel, "topic");
        channel.queueBind(queue, entry, "#");
        AmqpTestContext.publish(channel, entry, "order.paid", MessageProperties.MINIMAL_BASIC, "m");
        reject(channel, queue);
        GetResponse got = AmqpTestContext.take(channel, dead);
        assertThat(got.getEnvelope().getExchange()).isEqualTo(exchange);
        assertThat(got.getEnvelope().getRoutingKey()).isEqualTo("order.paid");
        assertThat(deaths(got).getFirst().get("exchange")).hasToString(entry);
    }

    @Test
    void deathsOfOneKindAreCounted(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String retry = amqp.queueName();
        String work = queueTo(amqp, channel, retry, Map.of());
        channel.queueDeclare(
                retry,
                true,
                false,
                false,
                Map.of(
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        work,
                        "x-message-ttl",
                        20));
        AmqpTestContext.send(channel, work, "m");
        for (int i = 0; i < 3; i++) {
            reject(channel, work);
        }
        GetResponse got = AmqpTestContext.take(channel, work);
        assertThat(deaths(got)).hasSize(2);
        // The most recent reason comes first.
        assertThat(deaths(got).get(0).get("reason")).hasToString("expired");
        assertThat(deaths(got).get(0).get("count")).isEqualTo(3L);
        assertThat(deaths(got).get(1).get("reason")).hasToString("rejected");
        assertThat(deaths(got).get(1).get("count")).isEqualTo(3L);
        assertThat(got.getProps().getHeaders().get("x-first-death-reason")).hasToString("rejected");
    }

    @Test
    void deadLetterCycleWithoutARejectionDropsTheMessage(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String watch = amqp.queue(channel);
        String queue = amqp.queueName();
        channel.queueDeclare(
                queue,
                true,
                false,
                false,
                Map.of(
                        "x-dead-letter-exchange",
                        "",
                        "x-dead-letter-routing-key",
                        queue,
                        "x-message-ttl",
                        20));
        AmqpTestContext.sendConfirmed(channel, queue, "m");
        AmqpTestContext.awaitReady(channel, queue, 0);
        AmqpTestContext.publish(
                channel,
                "",
                watch,
                new BasicProperties.Builder().expiration("200").build(),
                "clock");
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        AmqpTestContext.awaitReady(channel, watch, 0);
        assertThat(AmqpTestContext.readyCount(channel, queue)).isZero();
    }

    @Test
    void missingDeadLetterExchangeDropsMessages(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel, Map.of("x-dead-letter-exchange", amqp.exchangeName()));
        AmqpTestContext.send(channel, queue, "m");
        reject(channel, queue);
        assertThat(channel.basicGet(queue, true)).isNull();
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void aKeyWithoutAnExchangeIsRejected(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(406, "x-dead-letter-routing-key"),
                channel,
                () -> amqp.queue(channel, Map.of("x-dead-letter-routing-key", "k")));
    }
}
