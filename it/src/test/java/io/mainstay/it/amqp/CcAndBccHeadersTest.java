package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.Return;

import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Tests the `CC` and `BCC` headers, which add routing keys.
@AmqpTest
class CcAndBccHeadersTest {

    private static BasicProperties withHeaders(Map<String, Object> headers) {
        return new BasicProperties.Builder().headers(headers).build();
    }

    @Test
    void messageIsRoutedByAllKeysAndBccIsStripped(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String to = amqp.queue(channel);
        String cc = amqp.queue(channel);
        String bcc = amqp.queue(channel);
        AmqpTestContext.publish(
                channel, "", to, withHeaders(Map.of("CC", List.of(cc), "BCC", List.of(bcc))), "m");
        for (String queue : List.of(to, cc, bcc)) {
            GetResponse got = AmqpTestContext.take(channel, queue);
            assertThat(got.getProps().getHeaders()).containsKey("CC").doesNotContainKey("BCC");
            assertThat(got.getEnvelope().getRoutingKey()).isEqualTo(to);
        }
    }

    @Test
    void boundExchangesRouteByAllKeys(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String direct = amqp.exchange(channel, "direct");
        String topic = amqp.exchange(channel, "topic");
        channel.exchangeBind(topic, direct, "one");
        String queue = amqp.boundQueue(channel, topic, "other");
        Map<String, Object> headers = Map.of("CC", List.of("one"), "BCC", List.of("other"));
        AmqpTestContext.publish(channel, direct, "none", withHeaders(headers), "m");
        assertThat(AmqpTestContext.takeText(channel, queue)).isEqualTo("m");
    }

    @Test
    void alternateGetsAMessageThatNoKeyRoutes(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String rest = amqp.exchange(channel, "fanout");
        String exchange = amqp.exchange(channel, "direct", Map.of("alternate-exchange", rest));
        String queue = amqp.boundQueue(channel, exchange, "cc");
        String others = amqp.boundQueue(channel, rest, "");
        AmqpTestContext.publish(
                channel, exchange, "none", withHeaders(Map.of("CC", List.of("cc"))), "routed");
        AmqpTestContext.publish(
                channel, exchange, "none", withHeaders(Map.of("CC", List.of("dd"))), "rest");
        assertThat(AmqpTestContext.takeText(channel, queue)).isEqualTo("routed");
        assertThat(AmqpTestContext.takeText(channel, others)).isEqualTo("rest");
    }

    @Test
    void deadLetterIsRoutedByAllKeysUnlessItsKeyIsReplaced(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String dead = amqp.exchange(channel, "direct");
        String cc = amqp.boundQueue(channel, dead, "cc");
        String bcc = amqp.boundQueue(channel, dead, "bcc");
        String other = amqp.boundQueue(channel, dead, "other");
        String to = amqp.queue(channel, Map.of("x-dead-letter-exchange", dead));
        String byKey =
                amqp.queue(
                        channel,
                        Map.of(
                                "x-dead-letter-exchange",
                                dead,
                                "x-dead-letter-routing-key",
                                "other"));
        Map<String, Object> headers = Map.of("CC", List.of("cc"), "BCC", List.of("bcc"));
        AmqpTestContext.publish(channel, "", to, withHeaders(headers), "m");
        reject(channel, to);
        for (String queue : List.of(cc, bcc)) {
            assertThat(AmqpTestContext.take(channel, queue).getProps().getHeaders())
                    .containsKeys("CC", "x-death")
                    .doesNotContainKey("BCC");
        }
        AmqpTestContext.publish(channel, "", byKey, withHeaders(headers), "m");
        reject(channel, byKey);
        assertThat(AmqpTestContext.take(channel, other).getProps().getHeaders())
                .doesNotContainKeys("CC", "BCC");
        assertThat(
                        AmqpTestContext.readyCount(channel, cc)
                                + AmqpTestContext.readyCount(channel, bcc))
                .isZero();
    }

    private static void reject(Channel channel, String queue) throws Exception {
        GetResponse got =
                Conditions.awaitValue(
                        "a message", AmqpTestContext.TIMEOUT, () -> channel.basicGet(queue, false));
        channel.basicReject(got.getEnvelope().getDeliveryTag(), false);
    }

    @Test
    void bccIsStrippedFromAReturnedMessage(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        BlockingQueue<Return> returned = new LinkedBlockingQueue<>();
        channel.addReturnListener(returned::add);
        channel.basicPublish(
                "amq.direct",
                "nowhere",
                true,
                withHeaders(Map.of("BCC", List.of("nowhere"))),
                null);
        Return back = returned.poll(AmqpTestContext.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(back.getProperties().getHeaders()).doesNotContainKey("BCC");
    }

    @Test
    void headerThatIsNotAListIsRejected(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String to = amqp.queue(channel);
        ExpectedClose.verify(
                ExpectedClose.channel(
                        406, "invalid message: {unacceptable_type_in_header,\"CC\",longstr}"),
                channel,
                () ->
                        AmqpTestContext.publish(
                                channel, "", to, withHeaders(Map.of("CC", "one")), "m"));
    }
}
