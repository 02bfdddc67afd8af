package io.mainstay.topics.search;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.tier.PayloadTier;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.TopicStore.TimedOffset;
import io.mainstay.topics.batch.RecordCursor;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// One search of a partition for the first record at or after a time, or with the highest
/// timestamp.
///
/// The index only yields candidate batches. A candidate may have no matching record: its newest
/// records were deleted, or it was stored without a max timestamp and is indexed by its arrival
/// time. The search then continues with the next candidate. Each batch is a separate executor task,
/// so other work is not blocked.
public final class TimestampSearch {

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Supplier<@Nullable PartitionView> views;
    private final PayloadStore payloads;
    private final PayloadTier tier;
    private final Executor worker;
    private final Clock clock;
    private final long startNanos;
    private final CompletableFuture<Optional<TimedOffset>> result = new CompletableFuture<>();

    /// The lower bounds for a matching record's timestamp and offset.
    private long minTimestamp;

    private long minOffset;

    /// Whether the search continues after a match, for a higher timestamp.
    private boolean maximizing;

    private @Nullable TimedOffset best;

    /// @param views supplies the partition's current state, or `null` if it was deleted
    /// @param worker may block
    public TimestampSearch(
            Supplier<@Nullable PartitionView> views,
            PayloadStore payloads,
            PayloadTier tier,
            Executor worker,
            Clock clock) {
        this.tier = tier;
        this.views = views;
        this.payloads = payloads;
        this.worker = worker;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    /// Finds the first record whose timestamp is `timeMs` or later.
    public CompletableFuture<Optional<TimedOffset>> first(long timeMs) {
        minTimestamp = timeMs;
        worker.execute(() -> step(false));
        return result;
    }

    /// Finds the first record with the highest timestamp.
    public CompletableFuture<Optional<TimedOffset>> highest() {
        return CompletableFuture.supplyAsync(this::highestIndexed, worker)
                .thenCompose(
                        ms -> new TimestampSearch(views, payloads, tier, worker, clock).first(ms))
                .thenCompose(
                        found -> {
                            if (found.isPresent()) {
                                return CompletableFuture.completedFuture(found);
                            }
                            maximizing = true;
                            return first(0);
                        });
    }

    private long highestIndexed() {
        PartitionView view = views.get();
        BatchLocation newest = view == null ? null : view.batchWithMaxTimestamp();
        return newest == null ? 0 : Math.max(0, newest.maxTimestampMs());
    }

    private void step(boolean onRemoteThread) {
        if (clock.nanoTime() - startNanos > TIMEOUT_NANOS) {
            result.completeExceptionally(new TimeoutException("Search by timestamp timed out"));
            return;
        }
        PartitionView view = views.get();
        try {
            BatchLocation location =
                    view == null ? null : view.firstBatchSince(minTimestamp, minOffset);
            if (!onRemoteThread
                    && view != null
                    && location != null
                    && location.address() < tier.localFrom(view.id())) {
                tier.executeRemoteRead(() -> step(true));
                return;
            }
            if (view == null
                    || location == null
                    || scan(view, location, payloads.read(location.address(), location.bytes()))) {
                result.complete(Optional.ofNullable(best));
                return;
            }
            minOffset = location.lastOffset() + 1;
        } catch (IOException | RuntimeException e) {
            if (!wasCleaned(view)) {
                result.completeExceptionally(e);
                return;
            }
        }
        worker.execute(() -> step(false));
    }

    /// Whether retention or compaction may have removed what was being read.
    private boolean wasCleaned(@Nullable PartitionView seen) {
        PartitionView now = views.get();
        return seen == null
                || now == null
                || now.start() != seen.start()
                || now.compaction().end() != seen.compaction().end();
    }

    /// @return whether the search is finished
    private boolean scan(PartitionView view, BatchLocation location, ByteBuffer batch) {
        BatchHeader header = BatchHeader.read(batch);
        boolean appendTime = (header.attributes() & BatchHeader.LOG_APPEND_TIME) != 0;
        int count = batch.getInt(batch.position() + BatchHeader.COUNT_AT);
        try (RecordCursor cursor = new RecordCursor(batch, Integer.MAX_VALUE)) {
            for (int i = 0; i < count; i++) {
                cursor.readHead();
                cursor.skipBody();
                long offset = location.baseOffset() + cursor.offsetDelta();
                if (offer(
                        view, offset, appendTime ? header.maxTimestampMs() : cursor.timestamp())) {
                    return true;
                }
            }
            return false;
        } catch (IOException | RuntimeException e) {
            // Releases up to 0.2.0 stored unreadable batches. Returning the batch's first offset
            // skips no record.
            return offer(
                    view, Math.max(view.start(), location.baseOffset()), location.maxTimestampMs());
        }
    }

    private boolean offer(PartitionView view, long offset, long timestamp) {
        if (timestamp < minTimestamp || offset < view.start()) {
            return false;
        }
        best = new TimedOffset(offset, timestamp, view.epochOf(offset));
        if (!maximizing || timestamp == Long.MAX_VALUE) {
            return true;
        }
        minTimestamp = timestamp + 1;
        return false;
    }
}
