package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpMethod;

import org.jspecify.annotations.Nullable;

/// A method with its content, if it has one.
///
/// @param id see [io.mainstay.head.amqp.wire.MethodId]; told to the client if the method fails
/// @param bytes that it holds: arguments, properties, body
record AmqpCommand(int id, AmqpMethod method, @Nullable AmqpContent content, int bytes) {

    void release() {
        if (content != null) {
            content.release();
        }
    }

    /// Whether it could see what was published on its channel before, or ends it: then it waits until that is answered.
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
