package io.mainstay.messaging.client;

import io.mainstay.common.memory.MemoryPool;

import org.jspecify.annotations.Nullable;

/// Charges one kind of buffer of a connection to its pool. At the limit the request fails: waiting
/// would block the very requests that free the buffer. Confined to the connection's event loop.
public final class LargeBufferAccount {

    /// A connection with at most this much does not compete with the larger ones.
    private static final long ALLOWANCE_BYTES = 1 << 20;

    private static final long UNCOUNTED_BYTES = 8 << 10;

    private final MemoryPool pool;
    private final String contents;
    private final @Nullable MemoryPool smallPool;
    private long countedBytes;
    private long smallBytes;

    /// @param smallPool for the sizes within the allowance; `null` if they are charged elsewhere
    LargeBufferAccount(MemoryPool pool, @Nullable MemoryPool smallPool, String contents) {
        this.smallPool = smallPool;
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
        if (bytes > Math.max(countedBytes, ALLOWANCE_BYTES)) {
            charge(pool, countedBytes, bytes);
            countedBytes = bytes;
            shrinkSmallTo(0);
        } else if (smallPool != null
                && countedBytes == 0
                && bytes > Math.max(smallBytes, UNCOUNTED_BYTES)) {
            charge(smallPool, smallBytes, bytes);
            smallBytes = bytes;
        }
    }

    private void charge(MemoryPool target, long beforeBytes, long bytes) throws ClientException {
        if (!target.tryAdd(bytes - beforeBytes, beforeBytes)) {
            throw new ClientException(
                    ClientErrors.Kind.LIMIT_REACHED,
                    "%s of all connections exceed their share of the node's memory (%s bytes): retry later"
                            .formatted(contents, target.limitBytes()));
        }
    }

    private void shrinkSmallTo(long bytes) {
        if (smallPool != null && bytes < smallBytes) {
            smallPool.release(smallBytes - bytes);
            smallBytes = bytes;
        }
    }

    /// Lowers the count to `bytes`.
    public void shrinkTo(long bytes) {
        shrinkSmallTo(bytes);
        long remaining = bytes <= ALLOWANCE_BYTES ? 0 : Math.min(countedBytes, bytes);
        if (remaining != countedBytes) {
            pool.release(countedBytes - remaining);
            countedBytes = remaining;
        }
    }
}
