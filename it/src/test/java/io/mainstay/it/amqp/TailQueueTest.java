package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

/// Tests that the queue of `mainstay tail` takes no unroutable message from its usual destination.
@AmqpTest
class TailQueueTest {

    private static String tail(Channel channel, String exchange) throws Exception {
        String queue = "mainstay.tail." + UUID.randomUUID();
        channel.queueDeclare(queue, false, true, false, null);
        channel.queueBind(queue, exchange, "k");
        return queue;
    }

    @ParameterizedTest
    @ValueSource(strings = {"direct", "fanout", "topic", "headers"})
    void alternateExchangeStillGetsTheMessage(String type, AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String alternate = amqp.exchange(channel, "fanout");
        String unrouted = amqp.boundQueue(channel, alternate, "");
        String exchange = amqp.exchange(channel, type, Map.of("alternate-exchange", alternate));
        String tail = tail(channel, exchange);
        channel.confirmSelect();
        channel.basicPublish(exchange, "k", null, AmqpTestContext.bytes("unroutable"));
        String routed = amqp.boundQueue(channel, exchange, "k");
        channel.basicPublish(exchange, "k", null, AmqpTestContext.bytes("routed"));
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());

        assertThat(AmqpTestContext.drain(channel, unrouted)).containsExactly("unroutable");
        assertThat(AmqpTestContext.drain(channel, routed)).containsExactly("routed");
        assertThat(AmqpTestContext.drain(channel, tail)).containsExactly("unroutable", "routed");
    }

    @Test
    void mandatoryMessageIsStillReturned(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String exchange = amqp.exchange(channel, "topic");
        String tail = tail(channel, exchange);
        List<String> returned = new CopyOnWriteArrayList<>();
        channel.addReturnListener(message -> returned.add(AmqpTestContext.text(message.getBody())));
        channel.confirmSelect();
        channel.basicPublish(exchange, "k", true, null, AmqpTestContext.bytes("mandatory"));
        channel.basicPublish(exchange, "k", false, null, AmqpTestContext.bytes("optional"));
        channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());

        assertThat(returned).containsExactly("mandatory");
        assertThat(AmqpTestContext.drain(channel, tail)).containsExactly("optional");
    }
}
