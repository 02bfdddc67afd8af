package io.mainstay.messaging.client;

import java.util.concurrent.atomic.AtomicLong;

/// Limits one kind of buffer of all connections to a quarter of the heap. The memory alarm cannot:
/// it blocks the very requests that would free them. Each connection remembers its own count.
/// Thread-safe.
public final class NodeBufferLimit {
    /// A connection with at most this much is neither counted nor rejected.
    private static final long ALLOWANCE_BYTES = 1 << 20;

    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 4;

    private final String contents;
    private final AtomicLong total = new AtomicLong();

    NodeBufferLimit(String contents) {
        this.contents = contents;
    }

    public boolean isHalfFull() {
        return total.get() > MAX_BYTES / 2;
    }

    /// Raises a connection's count to `bytes`, and returns the new count. One connection alone may exceed the limit.
    public long grow(long counted, long bytes) throws ClientException {
        if (bytes <= Math.max(counted, ALLOWANCE_BYTES)) {
            return counted;
        }
        if (total.addAndGet(bytes - counted) > Math.max(MAX_BYTES, bytes)) {
            total.addAndGet(counted - bytes);
            throw new ClientException(
                    ClientErrors.Kind.LIMIT_REACHED,
                    "%s of all connections exceed a quarter of the node's heap (%s bytes): retry later"
                            .formatted(contents, MAX_BYTES));
        }
        return bytes;
    }

    /// Lowers a connection's count to `bytes`, and returns the new count.
    public long shrink(long counted, long bytes) {
        long remaining = bytes <= ALLOWANCE_BYTES ? 0 : Math.min(counted, bytes);
        if (remaining != counted) {
            total.addAndGet(remaining - counted);
        }
        return remaining;
    }
}
