package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpMethod;

import org.jspecify.annotations.Nullable;

/// An AMQP method and its content, if it has any.
///
/// @param id see [io.mainstay.head.amqp.wire.MethodId]; reported to the client if the method fails
/// @param bytes the total size of the arguments, properties and body
record AmqpCommand(int id, AmqpMethod method, @Nullable AmqpContent content, int bytes) {

    void release() {
        if (content != null) {
            content.release();
        }
    }

    /// Whether the method could observe earlier publishes on its channel, or closes the channel.
    /// Such a method waits until those publishes have completed.
    boolean waitsForPublishes() {
        return switch (method) {
            case AmqpMethod.QueueDeclare _,
                    AmqpMethod.QueuePurge _,
                    AmqpMethod.QueueDelete _,
                    AmqpMethod.BasicConsume _,
                    AmqpMethod.BasicGet _,
                    AmqpMethod.BasicRecover _,
                    AmqpMethod.BasicRecoverAsync _,
                    AmqpMethod.TxSelect _,
                    AmqpMethod.TxCommit _,
                    AmqpMethod.TxRollback _,
                    AmqpMethod.ChannelClose _ ->
                    true;
            default -> false;
        };
    }
}
