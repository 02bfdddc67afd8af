package io.mainstay.messaging.client;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Limits the large deliveries that the sockets of all [BrokerClient]s have not accepted yet. A
/// [ConnectionWindow] cannot, because it admits one message of any size. Thread-safe.
final class LargeDeliveryLimit {
    private static final int MAX_SMALL_BYTES = 64 << 10;

    private final long maxBytes;

    /// Guarded by `this`, like the fields of the accounts and the writes of `totalBytes`.
    private final Set<Account> waiters = new LinkedHashSet<>();

    private volatile long totalBytes;

    /// @param maxBytes one delivery may exceed it
    LargeDeliveryLimit(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    static boolean isLarge(int bodyBytes) {
        return bodyBytes > MAX_SMALL_BYTES;
    }

    boolean isFull() {
        return totalBytes >= maxBytes;
    }

    /// One connection's part of the total.
    final class Account {
        private final Runnable onOpened;
        private long heldBytes;
        private boolean closed;

        /// @param onOpened runs on any thread when there is capacity again after a denial
        Account(Runnable onOpened) {
            this.onOpened = onOpened;
        }

        boolean hasCapacity() {
            return !isFull() || tryAcquire(0);
        }

        boolean tryAcquire(int bytes) {
            synchronized (LargeDeliveryLimit.this) {
                if (closed) {
                    return false;
                }
                if (isFull()) {
                    waiters.add(this);
                    return false;
                }
                heldBytes += bytes;
                totalBytes += bytes;
                return true;
            }
        }

        void release(long bytes) {
            List<Account> woken;
            synchronized (LargeDeliveryLimit.this) {
                long released = Math.min(bytes, heldBytes);
                heldBytes -= released;
                totalBytes -= released;
                if (isFull()) {
                    return;
                }
                woken = List.copyOf(waiters);
                waiters.clear();
            }
            woken.forEach(account -> account.onOpened.run());
        }

        /// Releases everything, including the deliveries in transit.
        void close() {
            synchronized (LargeDeliveryLimit.this) {
                closed = true;
                waiters.remove(this);
            }
            release(Long.MAX_VALUE);
        }
    }
}
