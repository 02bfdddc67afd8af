package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.ReplyCode;

/// Limits the size (properties and bodies) of the partially received messages on all channels of a
/// connection. Confined to the event loop.
final class PartialMessageBudget {

    /// A slice keeps its whole receive buffer alive. Beyond this size of such buffers, the parts of
    /// messages are copied instead.
    private static final long MAX_PINNED_BYTES = 32 << 20;

    private final long maxBytes;
    private long bytes;
    private long pinnedBytes;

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

    long bytes() {
        return bytes;
    }

    /// Counts a receive buffer that a partial message retains, unless too many are retained.
    boolean tryPin(int capacity) {
        if (pinnedBytes + capacity > MAX_PINNED_BYTES) {
            return false;
        }
        pinnedBytes += capacity;
        return true;
    }

    void unpin(int capacity) {
        pinnedBytes -= capacity;
    }
}
