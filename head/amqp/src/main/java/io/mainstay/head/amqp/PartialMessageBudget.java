package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.ReplyCode;

/// Limits the size (properties and bodies) of the partially received messages on all channels of a
/// connection. Confined to the event loop.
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
