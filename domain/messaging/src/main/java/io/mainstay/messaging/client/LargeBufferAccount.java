package io.mainstay.messaging.client;

import io.mainstay.common.memory.MemoryPool;

/// Charges one kind of buffer of a connection to its pool. At the limit the request fails: waiting
/// would block the very requests that free the buffer. Confined to the connection's event loop.
public final class LargeBufferAccount {

    /// A connection with at most this much is neither counted nor rejected.
    private static final long ALLOWANCE_BYTES = 1 << 20;

    private final MemoryPool pool;
    private final String contents;
    private long countedBytes;

    LargeBufferAccount(MemoryPool pool, String contents) {
        this.pool = pool;
        this.contents = contents;
    }

    public long countedBytes() {
        return countedBytes;
    }

    public boolean isCounted() {
        return countedBytes > 0;
    }

    public boolean isPoolHalfFull() {
        return pool.usedBytes() > pool.limitBytes() / 2;
    }

    /// Raises the count to `bytes`. One connection alone may exceed the limit.
    public void growTo(long bytes) throws ClientException {
        if (bytes <= Math.max(countedBytes, ALLOWANCE_BYTES)) {
            return;
        }
        if (!pool.tryAdd(bytes - countedBytes, countedBytes)) {
            throw new ClientException(
                    ClientErrors.Kind.LIMIT_REACHED,
                    "%s of all connections exceed their share of the node's memory (%s bytes): retry later"
                            .formatted(contents, pool.limitBytes()));
        }
        countedBytes = bytes;
    }

    /// Lowers the count to `bytes`.
    public void shrinkTo(long bytes) {
        long remaining = bytes <= ALLOWANCE_BYTES ? 0 : Math.min(countedBytes, bytes);
        if (remaining != countedBytes) {
            pool.release(countedBytes - remaining);
            countedBytes = remaining;
        }
    }
}
