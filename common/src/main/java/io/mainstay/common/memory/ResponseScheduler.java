package io.mainstay.common.memory;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Admits a server's large responses before they are loaded, so that clients that have stopped
/// reading neither fill the pool of unread output nor starve the others. Thread-safe.
///
/// A stall shows only after a response was written, and a crowd of stalled clients is disconnected
/// a poolful at a time. Meanwhile a recent request is the best evidence that a client still reads:
///
/// - The *shared* part of the pool goes alternately to the client that has waited longest, and to
///   the waiting one that was active last.
/// - Two *reserves* have no queue. One serves clients that have just sent a request, and the other
///   those that have sent one since their previous large response left the node.
///
/// The connection's guard charges the pool, and closes a client that [blocks
/// others][Client#blocksOthers] for [#STALL_SECONDS] without progress.
public final class ResponseScheduler {
    public static final int STALL_SECONDS = 3;

    private static final int SHARED_PERCENT = 60;
    private static final int RESERVE_PERCENT = 10;
    private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MemoryPool pool;

    // This object guards the following fields, and those of the inner classes.
    private final Part shared = new Part(SHARED_PERCENT);
    private final Part reserve = new Part(RESERVE_PERCENT);
    private final Part readerReserve = new Part(RESERVE_PERCENT);

    /// The clients that wait for the pool and not for their own limit.
    private final SequencedSet<Client> byArrival = new LinkedHashSet<>();

    private boolean isTurnOfOldest;

    private final class Part {
        final int percent;
        long usedBytes;

        Part(int percent) {
            this.percent = percent;
        }

        /// An empty part admits any response, so a waiter always has a holder that will wake it.
        boolean hasRoom() {
            return usedBytes == 0
                    || (usedBytes < pool.limitBytes() / 100 * percent && !pool.isFull());
        }
    }

    /// @param pool counts the server's unread output
    public ResponseScheduler(MemoryPool pool) {
        this.pool = pool;
    }

    /// @param maxBytes a further response of this client is admitted only below this
    public Client newClient(long maxBytes, LongSupplier nanoTime) {
        return new Client(maxBytes, nanoTime);
    }

    /// Grants what a change of one client allows. Called without the lock, since it runs callbacks.
    private void schedule(Client changed) {
        List<CompletableFuture<Boolean>> granted = new ArrayList<>();
        synchronized (this) {
            while (!byArrival.isEmpty() && shared.hasRoom()) {
                isTurnOfOldest = !isTurnOfOldest;
                Client next =
                        isTurnOfOldest
                                ? byArrival.getFirst()
                                : Collections.max(
                                        byArrival.reversed(),
                                        (a, b) -> Long.signum(a.requestNanos - b.requestNanos));
                granted.add(next.grant(shared));
            }
            if (byArrival.contains(changed)) {
                if (changed.isReader && readerReserve.hasRoom()) {
                    granted.add(changed.grant(readerReserve));
                } else if (changed.isActive() && reserve.hasRoom()) {
                    granted.add(changed.grant(reserve));
                }
            }
        }
        granted.forEach(grant -> grant.complete(true));
    }

    /// One connection. Its permits must be closed when it closes.
    public final class Client {
        private final long maxBytes;
        private final LongSupplier nanoTime;
        private final List<Permit> waiting = new ArrayList<>();
        private long heldBytes;
        private volatile long requestNanos;
        private volatile boolean isQueued;

        /// Whether the latest grant has ended, and whether a request has followed that.
        private volatile boolean hasReleased;

        private volatile boolean isReader;

        private Client(long maxBytes, LongSupplier nanoTime) {
            this.maxBytes = maxBytes;
            this.nanoTime = nanoTime;
            requestNanos = nanoTime.getAsLong();
        }

        public Permit newPermit() {
            return new Permit(this);
        }

        /// Reports a request of any kind.
        public void onRequest() {
            requestNanos = nanoTime.getAsLong();
            isReader = hasReleased;
            if (isQueued) {
                schedule(this);
            }
        }

        /// Whether other clients wait for memory that this one holds.
        public boolean blocksOthers() {
            synchronized (ResponseScheduler.this) {
                return heldBytes > 0 && byArrival.size() > (isQueued ? 1 : 0);
            }
        }

        private boolean isActive() {
            return nanoTime.getAsLong() - requestNanos < ACTIVE_NANOS;
        }

        private CompletableFuture<Boolean> grant(Part part) {
            Permit permit = waiting.removeFirst();
            permit.part = part;
            hasReleased = false;
            isReader = false;
            permit.count(permit.bytes);
            byArrival.remove(this);
            updateQueues();
            return permit.granted;
        }

        private void updateQueues() {
            isQueued = !waiting.isEmpty() && heldBytes < maxBytes;
            if (isQueued) {
                byArrival.add(this);
            } else {
                byArrival.remove(this);
            }
        }
    }

    /// The memory for one response. It takes no lock unless the response turns out to be large.
    public final class Permit implements AutoCloseable {
        private final Client client;
        private volatile CompletableFuture<Boolean> granted =
                CompletableFuture.completedFuture(true);
        private volatile boolean isUsed;
        private volatile boolean isClosed;
        private volatile @Nullable Part part;
        private long bytes;

        private Permit(Client client) {
            this.client = client;
        }

        /// Takes the memory or queues for it; see [#granted]. A permit that is held changes its size.
        public boolean tryAcquire(long responseBytes) {
            isUsed = true;
            synchronized (ResponseScheduler.this) {
                if (isClosed) {
                    return false;
                }
                if (part != null) {
                    count(responseBytes - bytes);
                } else if (!client.waiting.contains(this)) {
                    granted = new CompletableFuture<>();
                    client.waiting.add(this);
                }
                bytes = responseBytes;
                client.updateQueues();
            }
            schedule(client);
            return isHeld();
        }

        public boolean isHeld() {
            return part != null;
        }

        /// Completes on any thread once the permit is not queued; with false if it is closed.
        public CompletableFuture<Boolean> granted() {
            return granted.thenApply(_ -> !isClosed);
        }

        /// Frees the memory or leaves the queue. The permit can be acquired again.
        public void release() {
            if (!isUsed) {
                return;
            }
            CompletableFuture<Boolean> abandoned;
            synchronized (ResponseScheduler.this) {
                if (part != null) {
                    client.hasReleased = true;
                }
                count(-bytes);
                part = null;
                abandoned = granted;
                client.waiting.remove(this);
                client.updateQueues();
            }
            schedule(client);
            abandoned.complete(false);
        }

        @Override
        public void close() {
            isClosed = true;
            release();
        }

        private void count(long change) {
            if (part instanceof Part held) {
                held.usedBytes += change;
                client.heldBytes += change;
            }
        }
    }
}
