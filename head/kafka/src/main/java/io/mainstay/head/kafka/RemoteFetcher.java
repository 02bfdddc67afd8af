package io.mainstay.head.kafka;

import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.ReadOutcome.Found;
import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicStore.ReadRequest;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Reads evicted records for one connection in the background, one partition at a time, round-robin.
///
/// A fetch reads only local records, and finds evicted ones here or not at all. A slow object store
/// therefore delays no other partition. A read outlives its fetch, so a later one gets the records.
///
/// A *pass* is one iteration of a fetch over its partitions. Confined to the event loop.
final class RemoteFetcher {

    private static final int MAX_READ_BYTES = 1 << 20;

    /// Clients fetch again at once after an error.
    private static final long FAILURE_BACKOFF_MS = 100;

    /// An outcome is kept for this many passes that fill their response before they reach it.
    private static final int MAX_FULL_PASSES = 100;

    private final ResponseMemory memory;
    private final ScheduledExecutorService loop;

    /// The reads that this pass has deferred, by partition id.
    private final TreeMap<Long, ReadRequest> deferred = new TreeMap<>();

    /// The read in progress, or the one that has `outcome`.
    private @Nullable ReadRequest current;

    private @Nullable ReadOutcome outcome;
    private @Nullable Runnable waiter;
    private long lastPartition = -1;
    private int fullPasses;
    private boolean completedInPass;
    private boolean closed;

    RemoteFetcher(ResponseMemory memory, ScheduledExecutorService loop) {
        this.memory = memory;
        this.loop = loop;
    }

    void startPass() {
        deferred.clear();
        completedInPass = false;
    }

    /// Returns the outcome for a request whose records are evicted. It has no records until they are read.
    ReadOutcome takeOrDefer(TopicStore logs, ReadRequest request) {
        PartitionOffsets offsets = logs.leaderOffsets(request.topic(), request.partition());
        if (offsets == null) {
            return new ReadOutcome.NotLeader();
        }
        ReadOutcome taken = outcome;
        if (taken == null || !isCurrent(request)) {
            deferred.put(partitionId(request), request);
            return new Found(offsets, StoredRecords.NONE, List.of());
        }
        discard();
        // The offsets or the error of the read may be outdated.
        return taken instanceof Found found
                ? new Found(offsets, found.records(), found.aborted())
                : new ReadOutcome.Unavailable("The read of evicted records failed");
    }

    boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    private boolean isCurrent(ReadRequest request) {
        return current != null
                && partitionId(current) == partitionId(request)
                && current.offset() == request.offset()
                && current.maxBytes() <= request.maxBytes()
                && current.committedOnly() == request.committedOnly()
                && current.forClient() == request.forClient();
    }

    private static long partitionId(ReadRequest request) {
        return request.topic().partitionId(request.partition());
    }

    /// Drops an outcome that the client no longer needs, and starts the next deferred read.
    ///
    /// @param isFull whether the pass may have skipped partitions
    void finishPass(TopicStore logs, boolean isFull) {
        if (outcome != null && !completedInPass && (!isFull || ++fullPasses > MAX_FULL_PASSES)) {
            discard();
        }
        if (current == null && !deferred.isEmpty()) {
            var next = deferred.higherEntry(lastPartition);
            start(logs, (next == null ? deferred.firstEntry() : next).getValue());
        }
    }

    private void start(TopicStore logs, ReadRequest request) {
        lastPartition = partitionId(request);
        fullPasses = 0;
        current =
                new ReadRequest(
                        request.topic(),
                        request.partition(),
                        request.offset(),
                        Math.min(request.maxBytes(), MAX_READ_BYTES),
                        request.committedOnly(),
                        request.forClient(),
                        false);
        logs.read(
                current,
                result -> {
                    long delayMs = bytesOf(result) > 0 ? 0 : FAILURE_BACKOFF_MS;
                    var _ = loop.schedule(() -> onRead(result), delayMs, TimeUnit.MILLISECONDS);
                });
    }

    private void onRead(ReadOutcome result) {
        if (!closed) {
            outcome = result;
            completedInPass = true;
            memory.add(bytesOf(result));
            wake();
        }
    }

    /// Calls `onOutcome` once, when there is an outcome that the last pass may have missed.
    void await(Runnable onOutcome) {
        waiter = onOutcome;
        if (completedInPass) {
            wake();
        }
    }

    private void wake() {
        if (waiter != null) {
            loop.execute(waiter);
            waiter = null;
        }
    }

    void stopWaiting() {
        waiter = null;
    }

    private void discard() {
        memory.release(bytesOf(outcome));
        outcome = null;
        current = null;
    }

    private static int bytesOf(@Nullable ReadOutcome result) {
        return result instanceof Found found ? found.records().bytes() : 0;
    }

    void close() {
        closed = true;
        discard();
    }
}
