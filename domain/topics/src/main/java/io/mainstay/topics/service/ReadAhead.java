package io.mainstay.topics.service;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.journal.UncheckedRange;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Loads the batches of a consumer's next fetch into the page cache, so that the disk works while
/// the current response is sent. Thread-safe.
final class ReadAhead {
    /// Further requests are dropped: the disk is then busy anyway.
    static final int MAX_PENDING = 16;

    private static final int MAX_BYTES = 4 << 20;

    /// After this many requests without an uncached batch, only one in as many is checked.
    private static final int SAMPLING_INTERVAL = 31;

    private final Executor worker;
    private final Supplier<ByteBuffer> scratch;
    private final Semaphore permits = new Semaphore(MAX_PENDING);
    private final AtomicLong requestsSinceLoad = new AtomicLong();

    /// @param scratch returns a buffer of the calling thread
    ReadAhead(Executor worker, Supplier<ByteBuffer> scratch) {
        this.worker = worker;
        this.scratch = scratch;
    }

    /// @param offset the first offset of the next fetch
    void request(PartitionView partition, PayloadStore payloads, long offset, int bytes) {
        if (offset < partition.end() && isSampled() && permits.tryAcquire()) {
            worker.execute(
                    () -> {
                        try {
                            load(
                                    partition.batches(
                                            offset, partition.end(), Math.min(bytes, MAX_BYTES)),
                                    payloads);
                        } catch (RuntimeException reportedByTheFetch) {
                            return;
                        } finally {
                            permits.release();
                        }
                    });
        }
    }

    private boolean isSampled() {
        long requests = requestsSinceLoad.incrementAndGet();
        return requests < SAMPLING_INTERVAL || requests % SAMPLING_INTERVAL == 0;
    }

    private void load(List<BatchLocation> batches, PayloadStore payloads) {
        // If the last batch is cached, the others probably are too.
        if (batches.isEmpty() || uncached(batches.getLast(), payloads) == null) {
            return;
        }
        requestsSinceLoad.set(0);
        ByteBuffer buffer = scratch.get();
        for (BatchLocation batch : batches) {
            if (batch.bytes() <= buffer.capacity()
                    && uncached(batch, payloads) instanceof UncheckedRange stored) {
                stored.copyTo(buffer.slice(0, batch.bytes()));
            }
        }
    }

    private static @Nullable UncheckedRange uncached(BatchLocation batch, PayloadStore payloads) {
        UncheckedRange stored = payloads.unchecked(batch.address(), batch.bytes());
        return stored == null || stored.isInMemory() ? null : stored;
    }
}
