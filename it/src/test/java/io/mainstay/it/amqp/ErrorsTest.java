package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.ShutdownSignalException;

import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Map;

/// Tests RabbitMQ's reply codes, and whether each closes the channel or the connection.
/// Feature-specific errors are tested with their features.
@AmqpTest
class ErrorsTest {

    @Test
    void aWrongPasswordIsRejected(BrokerFixture broker) {
        ConnectionFactory factory = broker.factory();
        factory.setPassword("wrong");
        assertThatThrownBy(factory::newConnection)
                .isInstanceOf(AuthenticationFailureException.class)
                .hasMessageContaining("ACCESS_REFUSED");
    }

    @Test
    void unknownVirtualHostIsRejected(BrokerFixture broker) {
        ConnectionFactory factory = broker.factory();
        factory.setVirtualHost("no-such-vhost");
        assertThatThrownBy(factory::newConnection)
                .isInstanceOf(IOException.class)
                .hasRootCauseInstanceOf(ShutdownSignalException.class)
                .rootCause()
                .hasMessageContaining("reply-code=530")
                .hasMessageContaining("vhost no-such-vhost not found");
    }

    @Test
    void namesOfTheServerAreReserved(AmqpTestContext amqp) throws Exception {
        Channel exchange = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(
                        403, "exchange name 'amq.mine' contains reserved prefix 'amq.*'"),
                exchange,
                () -> exchange.exchangeDeclare("amq.mine", "direct"));
        Channel queue = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(
                        403, "queue name 'amq.mine' contains reserved prefix 'amq.*'"),
                queue,
                () -> queue.queueDeclare("amq.mine", false, false, false, null));
        Channel delete = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(
                        403, "deletion of system exchange 'amq.topic' in vhost '/' not allowed"),
                delete,
                () -> delete.exchangeDelete("amq.topic"));
    }

    @Test
    void defaultExchangeCannotBeModified(AmqpTestContext amqp) throws Exception {
        String queue = amqp.queue(amqp.channel());
        Channel bind = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(403, "operation not permitted on the default exchange"),
                bind,
                () -> bind.queueBind(queue, "", "k"));
        Channel delete = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.channel(403, "operation not permitted on the default exchange"),
                delete,
                () -> delete.exchangeDelete(""));
    }

    @Test
    void publishingToAMissingExchangeClosesTheChannel(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String missing = amqp.exchangeName();
        ExpectedClose.verify(
                ExpectedClose.channel(404, "no exchange '" + missing + "' in vhost '/'"),
                channel,
                () -> channel.basicPublish(missing, "k", null, new byte[3]));
        assertThat(channel.getConnection().isOpen()).isTrue();
    }

    @Test
    void immediateFlagIsNotImplemented(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        ExpectedClose.verify(
                ExpectedClose.connection(540, "immediate=true"),
                channel,
                () -> channel.basicPublish("", "k", false, true, null, new byte[0]));
    }

    @Test
    void aConsumerTagIsUsedOnceOnAChannel(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        channel.basicConsume(queue, true, "tag", new DefaultConsumer(channel));
        ExpectedClose.verify(
                ExpectedClose.connection(530, "attempt to reuse consumer tag 'tag'"),
                channel,
                () -> channel.basicConsume(queue, true, "tag", new DefaultConsumer(channel)));
    }

    @Test
    void aChannelNumberIsOpenedOnce(AmqpTestContext amqp) throws Exception {
        Connection connection = amqp.connect();
        Channel channel = connection.createChannel(1);
        ExpectedClose.verify(
                ExpectedClose.connection(504, "CHANNEL_ERROR"),
                channel,
                () -> channel.rpc(new AMQP.Channel.Open.Builder().build()));
    }

    @Test
    void aForeignUserIdIsRejected(AmqpTestContext amqp) throws Exception {
        Channel channel = amqp.channel();
        String queue = amqp.queue(channel);
        BasicProperties properties = new BasicProperties.Builder().userId("not-guest").build();
        ExpectedClose.verify(
                ExpectedClose.channel(
                        406,
                        "user_id property set to 'not-guest' but authenticated user was 'guest'"),
                channel,
                () -> channel.basicPublish("", queue, properties, new byte[0]));
    }

    @Test
    void otherChannelsSurviveAChannelError(AmqpTestContext amqp) throws Exception {
        Connection connection = amqp.connect();
        Channel bad = connection.createChannel();
        Channel good = connection.createChannel();
        String queue = amqp.queue(good);
        RecordingConsumer inbox = RecordingConsumer.on(good, queue, true, Map.of());
        assertThatThrownBy(() -> bad.queueDeclarePassive(amqp.queueName()))
                .isInstanceOf(IOException.class);
        AmqpTestContext.send(good, queue, "m");
        assertThat(inbox.nextText()).isEqualTo("m");
        // The closed channel's number can be reused.
        int number = bad.getChannelNumber();
        Channel again =
                Conditions.awaitValue(
                        "a channel with the number of the closed one",
                        AmqpTestContext.TIMEOUT,
                        () -> connection.createChannel(number));
        assertThat(AmqpTestContext.readyCount(again, queue)).isZero();
    }
}
