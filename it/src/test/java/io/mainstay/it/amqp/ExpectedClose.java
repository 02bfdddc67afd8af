package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownSignalException;

import io.mainstay.testkit.Conditions;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/// A channel or connection close that a test expects from the broker.
///
/// @param connection whether the whole connection is closed, not only a channel
/// @param code RabbitMQ's reply code
record ExpectedClose(boolean connection, int code, String text) {

    static ExpectedClose channel(int code, String text) {
        return new ExpectedClose(false, code, text);
    }

    static ExpectedClose connection(int code, String text) {
        return new ExpectedClose(true, code, text);
    }

    /// Runs a call that the broker rejects, and waits until the broker has closed the channel or
    /// its connection.
    static void verify(ExpectedClose expected, Channel channel, ThrowingCallable refused) {
        try {
            refused.call();
        } catch (Throwable thrown) {
            // Only synchronous calls throw. The close reason is checked below in either case.
        }
        Conditions.await(
                "the channel to be closed", AmqpTestContext.TIMEOUT, () -> !channel.isOpen());
        ShutdownSignalException reason = channel.getCloseReason();
        assertThat(reason.isHardError()).as(reason.getMessage()).isEqualTo(expected.connection());
        assertThat(code(reason)).as(reason.getMessage()).isEqualTo(expected.code());
        assertThat(reason.getMessage()).contains(expected.text());
    }

    private static int code(ShutdownSignalException reason) {
        return switch (reason.getReason()) {
            case AMQP.Channel.Close close -> close.getReplyCode();
            case AMQP.Connection.Close close -> close.getReplyCode();
            default -> throw new AssertionError("closed without a code", reason);
        };
    }
}
