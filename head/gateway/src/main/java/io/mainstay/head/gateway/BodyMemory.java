package io.mainstay.head.gateway;

import io.mainstay.common.memory.MemoryPool;

/// The charge for one buffered body. Confined to the request's event loop.
final class BodyMemory implements AutoCloseable {

    /// A body of up to this size is neither counted nor rejected.
    private static final int ALLOWANCE_BYTES = 16 << 10;

    private final MemoryPool pool;
    private final int copies;
    private final int guaranteedBytes;
    private long countedBytes;

    /// @param copies the number of times that the body may be in memory at once
    BodyMemory(MemoryPool pool, int copies) {
        this(pool, copies, 0);
    }

    /// @param guaranteedBytes the size up to which the body is counted, but never rejected
    BodyMemory(MemoryPool pool, int copies, int guaranteedBytes) {
        this.guaranteedBytes = guaranteedBytes;
        this.pool = pool;
        this.copies = copies;
    }

    /// Raises the charge to a body of this size. The pool's only holder may exceed its limit.
    boolean tryGrowTo(long bodyBytes) {
        long bytes = bodyBytes * copies;
        if (bodyBytes <= ALLOWANCE_BYTES || bytes <= countedBytes) {
            return true;
        }
        boolean fits =
                pool.tryAdd(
                        bytes - countedBytes,
                        bodyBytes <= guaranteedBytes ? Long.MAX_VALUE : countedBytes);
        if (fits) {
            countedBytes = bytes;
        }
        return fits;
    }

    /// Like [#tryGrowTo], but leaves half of the pool to the bodies that must be buffered.
    boolean tryGrowIntoSpare(long bodyBytes) {
        long added = bodyBytes * copies - countedBytes;
        return added <= 0
                || (pool.usedBytes() + added <= pool.limitBytes() / 2 && tryGrowTo(bodyBytes));
    }

    /// Releases the charge, which may grow again.
    @Override
    public void close() {
        if (countedBytes > 0) {
            pool.release(countedBytes);
            countedBytes = 0;
        }
    }
}
