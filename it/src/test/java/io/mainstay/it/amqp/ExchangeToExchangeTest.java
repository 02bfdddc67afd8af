package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;

import org.junit.jupiter.api.Test;

/// Tests exchange-to-exchange bindings.
@AmqpTest
class ExchangeToExchangeTest {

    private static void publish(Channel channel, String exchange, String key) throws Exception {
        AmqpTestContext.publish(channel, exchange, key, MessageProperties.MINIMAL_BASIC, key);
    }

    @Test
    void eachExchangeInAChainRoutesByTheKey(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String first = amqp.exchange(channel, "topic");
        String second = amqp.exchange(channel, "direct");
        channel.exchangeBind(second, first, "order.#");
        String queue = amqp.boundQueue(channel, second, "order.paid");
        publish(channel, first, "order.paid");
        publish(channel, first, "order.sent");
        publish(channel, first, "stock.low");
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("order.paid");
    }

    @Test
    void queueReachedByTwoPathsGetsAMessageOnce(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String source = amqp.exchange(channel, "fanout");
        String left = amqp.exchange(channel, "fanout");
        String right = amqp.exchange(channel, "fanout");
        channel.exchangeBind(left, source, "");
        channel.exchangeBind(right, source, "");
        String queue = amqp.boundQueue(channel, left, "");
        channel.queueBind(queue, right, "");
        channel.queueBind(queue, source, "");
        publish(channel, source, "m");
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("m");
    }

    @Test
    void cycleOfExchangesIsFollowedOnce(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String one = amqp.exchange(channel, "fanout");
        String other = amqp.exchange(channel, "fanout");
        channel.exchangeBind(one, other, "");
        channel.exchangeBind(other, one, "");
        String queue = amqp.boundQueue(channel, other, "");
        publish(channel, one, "m");
        assertThat(AmqpTestContext.drain(channel, queue)).containsExactly("m");
    }

    @Test
    void anUnboundExchangeGetsNothing(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String source = amqp.exchange(channel, "direct");
        String target = amqp.exchange(channel, "fanout");
        channel.exchangeBind(target, source, "k");
        channel.exchangeUnbind(target, source, "k");
        String queue = amqp.boundQueue(channel, target, "");
        publish(channel, source, "k");
        assertThat(AmqpTestContext.drain(channel, queue)).isEmpty();
    }

    @Test
    void removingAMissingBindingSucceeds(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String there = amqp.exchange(channel, "direct");
        channel.exchangeUnbind(amqp.exchangeName(), there, "k");
        channel.exchangeUnbind(there, amqp.exchangeName(), "k");
        ExpectedClose.verify(
                ExpectedClose.channel(403, "operation not permitted on the default exchange"),
                channel,
                () -> channel.exchangeUnbind(there, "", "k"));
    }

    @Test
    void deletingAnExchangeRemovesItsBindings(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String source = amqp.exchange(channel, "fanout");
        String target = amqp.exchange(channel, "fanout");
        channel.exchangeBind(target, source, "");
        String queue = amqp.boundQueue(channel, target, "");
        channel.exchangeDelete(target);
        channel.exchangeDeclare(target, "fanout", true);
        channel.queueBind(queue, target, "");
        publish(channel, source, "m");
        assertThat(AmqpTestContext.drain(channel, queue)).isEmpty();
    }

    @Test
    void bindingToAMissingExchangeIsRejected(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String source = amqp.exchange(channel, "fanout");
        String missing = amqp.exchangeName();
        ExpectedClose.verify(
                ExpectedClose.channel(404, "no exchange '" + missing + "' in vhost '/'"),
                channel,
                () -> channel.exchangeBind(missing, source, ""));
    }
}
