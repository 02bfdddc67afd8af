package io.mainstay.head.kafka;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds the heap that the parsed requests of all connections take while they wait for their
/// responses. A long poll of a few hundred kilobytes on the wire can take megabytes. Thread-safe.
///
/// A request that does not fit closes its connection, and the client retries. It cannot wait for
/// room, because it is already parsed.
final class ParsedRequestMemory {

    /// A smaller request is not counted, so ordinary clients work while the memory is used up.
    static final int ALLOWANCE_BYTES = 64 << 10;

    private final long maxBytes;
    private final AtomicLong totalBytes = new AtomicLong();

    ParsedRequestMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    Account newAccount() {
        return new Account();
    }

    /// The memory of one connection's current request. Confined to its event loop.
    final class Account {

        private long heldBytes;

        /// @throws IOException if the connection must be closed
        void reserve(long bytes) throws IOException {
            if (bytes <= ALLOWANCE_BYTES) {
                return;
            }
            heldBytes += bytes;
            if (totalBytes.addAndGet(bytes) > maxBytes) {
                release();
                throw new IOException(
                        "its request needs %d bytes of heap, and the pending requests of all clients may take %d; give the node a larger heap"
                                .formatted(bytes, maxBytes));
            }
        }

        /// Idempotent.
        void release() {
            if (heldBytes > 0) {
                totalBytes.addAndGet(-heldBytes);
                heldBytes = 0;
            }
        }
    }
}
