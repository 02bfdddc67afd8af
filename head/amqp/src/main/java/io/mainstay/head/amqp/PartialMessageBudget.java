package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.ReplyCode;

/// Bytes of a connection's messages, properties and bodies, whose end has not come yet, over all of its channels. Event loop only.
final class PartialMessageBudget {

    private final long maxBytes;
    private long bytes;

    PartialMessageBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    void reserve(int size) throws AmqpException {
        if (bytes + size > maxBytes) {
            throw new AmqpException(
                    ReplyCode.RESOURCE_ERROR,
                    "partially received messages on this connection exceed the limit of %s bytes"
                            .formatted(maxBytes));
        }
        bytes += size;
    }

    void release(int size) {
        bytes -= size;
    }
}
