package io.mainstay.head.rocketmq.remoting;

import io.mainstay.topics.api.TopicStore;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds the memory of the pending requests of all connections. Thread-safe.
///
/// Connections stop reading while ordinary requests use too much. Long polls do not finish by themselves, so they have a separate limit, above which they are rejected.
final class RequestBudget {
    private static final long MAX_BYTES = TopicStore.MAX_APPEND_BYTES_IN_FLIGHT;
    private static final long MAX_POLL_BYTES = Runtime.getRuntime().maxMemory() / 8;

    /// One connection may use this fraction of each limit.
    private static final int SHARE = 4;

    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong pollBytes = new AtomicLong();
    private final Queue<Account> paused = new ConcurrentLinkedQueue<>();

    /// @param resume called on any thread, when there may be room again
    Account open(Runnable resume) {
        return new Account(resume);
    }

    /// The use by one connection. Confined to its event loop.
    final class Account {
        private final Runnable resume;
        private final AtomicBoolean isQueued = new AtomicBoolean();
        private long own;
        private long ownPolls;

        private Account(Runnable resume) {
            this.resume = resume;
        }

        /// Whether another request may start. If not, the connection is resumed later.
        boolean hasRoom() {
            if (bytes.get() >= MAX_BYTES) {
                if (!isQueued.getAndSet(true)) {
                    paused.add(this);
                }
                resumePaused();
                return false;
            }
            return own < MAX_BYTES / SHARE;
        }

        void acquire(long count) {
            own += count;
            bytes.addAndGet(count);
        }

        void release(long count) {
            boolean wasFull = own >= MAX_BYTES / SHARE;
            acquire(-count);
            resumePaused();
            if (wasFull) {
                resume.run();
            }
        }

        boolean tryAcquirePoll(long count) {
            if (ownPolls >= MAX_POLL_BYTES / SHARE || pollBytes.get() >= MAX_POLL_BYTES) {
                return false;
            }
            ownPolls += count;
            pollBytes.addAndGet(count);
            return true;
        }

        void releasePoll(long count) {
            ownPolls -= count;
            pollBytes.addAndGet(-count);
        }
    }

    private void resumePaused() {
        while (bytes.get() < MAX_BYTES && paused.poll() instanceof Account account) {
            account.isQueued.set(false);
            account.resume.run();
        }
    }
}
