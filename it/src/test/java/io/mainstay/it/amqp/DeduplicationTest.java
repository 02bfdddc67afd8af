package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Tests that a queue accepts a message with the headers `x-deduplication-publisher` and
/// `x-deduplication-sequence` only once.
@AmqpTest
class DeduplicationTest {

    @BeforeEach
    void onOurBrokerOnly(BrokerFixture broker) {
        assumeTrue(broker.isMainstay(), "RabbitMQ has nothing of the kind for AMQP");
    }

    @Test
    void duplicateIsConfirmedAndNotEnqueued(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel);
        for (int sequence : new int[] {1, 2, 2, 1, 3, 1, 2, 3}) {
            publish(channel, "", queue, "orders", sequence);
        }
        publish(channel, "", queue, "others", 1);
        AmqpTestContext.sendConfirmed(channel, queue, "plain", "plain");
        assertThat(AmqpTestContext.drain(channel, queue))
                .containsExactly("orders 1", "orders 2", "orders 3", "others 1", "plain", "plain");
        publish(channel, "", queue, "orders", 3);
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        assertThat(AmqpTestContext.readyCount(channel, queue)).isZero();
    }

    @Test
    void channelsOfOnePublisherMayOvertakeOneAnother(AmqpTestContext amqp) throws Exception {
        Channel one = amqp.confirmChannel();
        Channel other = amqp.confirmChannel();
        String queue = amqp.queue(one);
        publish(one, "", queue, "orders", 2_000);
        one.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        publish(other, "", queue, "orders", 1_999);
        publish(other, "", queue, "orders", 2_000);
        other.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        assertThat(AmqpTestContext.drain(one, queue)).containsExactly("orders 2000", "orders 1999");
    }

    @Test
    void rowOfASlowTransactionIsStoredOnce(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel);
        for (int sequence : new int[] {1, 100_000, 2, 1, 2}) {
            publish(channel, "", queue, "orders", sequence);
        }
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        assertThat(AmqpTestContext.drain(channel, queue))
                .containsExactly("orders 1", "orders 100000", "orders 2");
    }

    @Test
    @LongTest
    void transactionWithTooManyPublishersFails(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        channel.txSelect();
        for (int i = 0; i < 21_000; i++) {
            publish(channel, "", queue, "p" + i, 1);
        }
        assertThatThrownBy(channel::txCommit)
                .rootCause()
                .hasMessageContaining("partial tx completion");
        assertThat(AmqpTestContext.readyCount(amqp.channel(), queue)).isZero();
    }

    @Test
    void eachQueueDeduplicatesSeparately(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String exchange = amqp.exchange(channel, "fanout");
        List<String> queues = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            queues.add(amqp.boundQueue(channel, exchange, ""));
        }
        publish(channel, exchange, "", "orders", 1);
        String late = amqp.boundQueue(channel, exchange, "");
        publish(channel, exchange, "", "orders", 1);
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        queues.add(late);
        for (String queue : queues) {
            assertThat(AmqpTestContext.drain(channel, queue)).as(queue).containsExactly("orders 1");
        }
    }

    @Test
    void deduplicationHeadersAreStripped(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel);
        Map<String, Object> headers = headers("orders", 1);
        headers.put("x-mine", "kept");
        channel.basicPublish("", queue, properties(headers), AmqpTestContext.bytes("m"));
        GetResponse got = AmqpTestContext.take(channel, queue);
        assertThat(got.getProps().getHeaders()).containsOnlyKeys("x-mine");
        // So a consumer that republishes it with its headers does not impersonate the original
        // publisher.
        channel.basicPublish("", queue, got.getProps(), got.getBody());
        assertThat(AmqpTestContext.takeText(channel, queue)).isEqualTo("m");
    }

    @Test
    void onlyCommittedPublishesCountForDeduplication(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        channel.txSelect();
        publish(channel, "", queue, "orders", 1);
        channel.txRollback();
        publish(channel, "", queue, "orders", 1);
        publish(channel, "", queue, "orders", 2);
        publish(channel, "", queue, "orders", 2);
        channel.txCommit();
        publish(channel, "", queue, "orders", 1);
        publish(channel, "", queue, "orders", 3);
        channel.txCommit();
        assertThat(AmqpTestContext.drain(amqp.channel(), queue))
                .containsExactly("orders 1", "orders 2", "orders 3");
    }

    @Test
    void chunkedMessagesAreDeduplicated(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel);
        byte[] body = new byte[3 << 20];
        for (int i = 0; i < 3; i++) {
            Arrays.fill(body, (byte) i);
            channel.basicPublish("", queue, properties(headers("orders", 1)), body);
        }
        Arrays.fill(body, (byte) 7);
        channel.basicPublish("", queue, properties(headers("orders", 2)), body);
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        byte[] first = AmqpTestContext.take(channel, queue).getBody();
        assertThat(first).hasSameSizeAs(body);
        assertThat(first[0]).isZero();
        assertThat(AmqpTestContext.take(channel, queue).getBody()).isEqualTo(body);
        assertThat(AmqpTestContext.readyCount(channel, queue)).isZero();
    }

    @Test
    void delayedExchangeDeduplicatesAndDeliversInDueOrder(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String exchange =
                amqp.exchange(channel, "x-delayed-message", Map.of("x-delayed-type", "fanout"));
        String queue = amqp.boundQueue(channel, exchange, "");
        for (int round = 0; round < 2; round++) {
            // The sequence numbers are far apart, so that the second is far ahead when the first is
            // due.
            delayed(channel, exchange, "orders", 1, 30_000);
            delayed(channel, exchange, "orders", 10_000, 100);
            delayed(channel, exchange, "orders", 1, 30_000);
        }
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        assertThat(AmqpTestContext.takeText(channel, queue)).isEqualTo("orders 10000");
    }

    @Test
    void duplicateOfADeliveredDelayedMessageIsDropped(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String exchange =
                amqp.exchange(channel, "x-delayed-message", Map.of("x-delayed-type", "fanout"));
        String queue = amqp.boundQueue(channel, exchange, "");
        delayed(channel, exchange, "orders", 1, 1);
        assertThat(AmqpTestContext.takeText(channel, queue)).isEqualTo("orders 1");
        delayed(channel, exchange, "orders", 1, 1);
        delayed(channel, exchange, "orders", 2, 1);
        assertThat(AmqpTestContext.takeText(channel, queue)).isEqualTo("orders 2");
        assertThat(AmqpTestContext.readyCount(channel, queue)).isZero();
    }

    /// A message that is dead-lettered twice yields two dead letters, whatever its deduplication
    /// headers were.
    @Test
    void deadLettersAreNotTakenForDuplicates(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String dead = amqp.queue(channel);
        Map<String, Object> arguments =
                Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", dead);
        String first = amqp.queue(channel, arguments);
        String second = amqp.queue(channel, arguments);
        publish(channel, "", first, "orders", 1);
        publish(channel, "", second, "orders", 1);
        publish(channel, "", dead, "orders", 1);
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        reject(channel, first);
        reject(channel, second);
        AmqpTestContext.awaitReady(channel, dead, 3);
    }

    @Test
    void nackedMessageCanBePublishedAgain(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue =
                amqp.queue(channel, Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        publish(channel, "", queue, "orders", 1);
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isTrue();
        publish(channel, "", queue, "orders", 2);
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isFalse();
        publish(channel, "", queue, "orders", 1);
        assertThat(channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis())).isTrue();
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("orders 1");
        // A message that was just consumed counts against the limit for a moment longer.
        Conditions.await(
                "the refused number is taken",
                AmqpTestContext.TIMEOUT,
                () -> {
                    publish(channel, "", queue, "orders", 2);
                    return channel.waitForConfirms(AmqpTestContext.TIMEOUT.toMillis());
                });
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("orders 2");
    }

    @Test
    void streamsDeduplicateToo(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String stream = amqp.queue(channel, Map.of("x-queue-type", "stream"));
        for (int sequence : new int[] {1, 2, 1, 2, 3}) {
            publish(channel, "", stream, "orders", sequence);
        }
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        assertThat(AmqpTestContext.readyCount(channel, stream)).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "p |      | header 'x-deduplication-sequence' is absent",
                "p | text | header 'x-deduplication-sequence' is of type longstr",
                "p | -1   | header 'x-deduplication-sequence' is -1",
                "  | 1    | header 'x-deduplication-publisher' is absent",
                "1 | 1    | header 'x-deduplication-publisher' is of type long",
                "''| 1    | header 'x-deduplication-publisher' has 0 bytes, allowed: 1 to 255",
            })
    void invalidHeaderValuesAreRejected(
            String publisher, String sequence, String error, AmqpTestContext amqp)
            throws Exception {
        Channel channel = amqp.channel();
        Map<String, Object> headers = new HashMap<>();
        putTyped(headers, "x-deduplication-publisher", publisher);
        putTyped(headers, "x-deduplication-sequence", sequence);
        channel.basicPublish("", "nowhere", properties(headers), new byte[0]);
        ExpectedClose.verify(
                ExpectedClose.channel(406, "invalid message: " + error),
                channel,
                () -> channel.queueDeclarePassive("nowhere"));
    }

    private static void putTyped(Map<String, Object> headers, String name, String text) {
        if (text != null) {
            headers.put(name, text.matches("-?\\d+") ? (Object) Long.valueOf(text) : text);
        }
    }

    private static void reject(Channel channel, String queue) throws Exception {
        GetResponse got = channel.basicGet(queue, false);
        channel.basicReject(got.getEnvelope().getDeliveryTag(), false);
    }

    private static void publish(
            Channel channel, String exchange, String key, String publisher, long sequence)
            throws Exception {
        AmqpTestContext.publish(
                channel,
                exchange,
                key,
                properties(headers(publisher, sequence)),
                publisher + " " + sequence);
    }

    private static void delayed(
            Channel channel, String exchange, String publisher, long sequence, int delayMs)
            throws Exception {
        Map<String, Object> headers = headers(publisher, sequence);
        headers.put("x-delay", delayMs);
        AmqpTestContext.publish(
                channel, exchange, "", properties(headers), publisher + " " + sequence);
    }

    private static Map<String, Object> headers(String publisher, long sequence) {
        Map<String, Object> headers = new HashMap<>();
        headers.put("x-deduplication-publisher", publisher);
        headers.put("x-deduplication-sequence", sequence);
        return headers;
    }

    private static BasicProperties properties(Map<String, Object> headers) {
        return new BasicProperties.Builder().deliveryMode(2).headers(headers).build();
    }

    @Test
    void headerIsUniqueAmongTheMessagesOfAQueue(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue =
                amqp.queue(channel, Map.of("x-message-deduplication", true, "x-max-length", 4));
        publishWithHeader(channel, queue, "a", "first");
        publishWithHeader(channel, queue, 7, "second");
        AmqpTestContext.sendConfirmed(channel, queue, "plain", "plain");
        publishWithHeader(channel, queue, 7L, "read from disk".repeat(100_000));
        var unacked = channel.basicGet(queue, false);
        assertThat(unacked.getBody()).asString().isEqualTo("first");
        publishWithHeader(channel, queue, "a", "duplicate");
        assertThat(AmqpTestContext.drain(channel, queue))
                .containsExactly("second", "plain", "plain");
        channel.basicAck(unacked.getEnvelope().getDeliveryTag(), false);
        publishWithHeader(channel, queue, "a", "again");
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("again");
    }

    @Test
    void expiredOrRejectedMessageIsNoOriginal(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel, Map.of("x-message-deduplication", true));
        BasicProperties keyed = properties(Map.of("x-deduplication-header", "a"));
        AmqpTestContext.sendConfirmed(channel, queue, "head");
        channel.basicPublish("", queue, keyed.builder().expiration("0").build(), new byte[0]);
        publishWithHeader(channel, queue, "a", "new");
        channel.basicGet(queue, true);
        try (Channel transacted = channel.getConnection().createChannel()) {
            transacted.txSelect();
            GetResponse fetched = transacted.basicGet(queue, false);
            transacted.basicReject(fetched.getEnvelope().getDeliveryTag(), false);
            transacted.basicPublish("", queue, keyed, fetched.getBody());
            transacted.txCommit();
        }
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("new");
    }

    @Test
    @LongTest
    void valuesThatDoNotFitInMemoryAreUniqueToo(AmqpTestContext amqp) throws Exception {
        int values = 101_000;
        Channel channel = amqp.confirmChannel();
        String queue = amqp.queue(channel, Map.of("x-message-deduplication", true));
        for (int i = 0; i < values + 2_000; i++) {
            channel.basicPublish(
                    "",
                    queue,
                    properties(Map.of("x-deduplication-header", i < values ? i : i - 2_000)),
                    new byte[0]);
        }
        AmqpTestContext.sendConfirmed(channel, queue, "end");
        RecordingConsumer consumer = RecordingConsumer.on(channel, queue);
        int count = 0;
        while (consumer.next().getBody().length == 0) {
            count++;
        }
        assertThat(count).isEqualTo(values);
    }

    private static void publishWithHeader(Channel channel, String queue, Object value, String body)
            throws Exception {
        channel.basicPublish(
                "",
                queue,
                new BasicProperties.Builder()
                        .headers(Map.of("x-deduplication-header", value))
                        .build(),
                body.getBytes(StandardCharsets.UTF_8));
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
    }
}
