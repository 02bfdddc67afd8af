package io.mainstay.topics.service;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.tier.PayloadTier;
import io.mainstay.kernel.tier.RemoteReadException;
import io.mainstay.platform.WorkerPool;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.ReadOutcome.AbortedTransaction;
import io.mainstay.topics.api.ReadOutcome.Corrupt;
import io.mainstay.topics.api.ReadOutcome.Found;
import io.mainstay.topics.api.ReadOutcome.NoPartition;
import io.mainstay.topics.api.ReadOutcome.OutOfRange;
import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.batch.EmptyBatch;
import io.mainstay.topics.rules.BatchRules;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Reads records from partitions: cached records on the calling thread, all others on a worker
/// thread that may block.
final class PartitionReader {

    /// One buffer per reader thread; it holds any small batch, or one chunk of a large one.
    private static final ThreadLocal<ByteBuffer> SCRATCH =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(1 << 20));

    /// One thread each. All partitions of a raft group use the same thread, so the next read can
    /// reuse its read-ahead data.
    private final List<WorkerPool> workers;

    private final ReadAhead readAhead;
    private final ReadFailureLogger failures;
    private final Supplier<TopicsView> topics;

    PartitionReader(
            List<WorkerPool> workers,
            WorkerPool readAheadWorker,
            ReadFailureLogger failures,
            Supplier<TopicsView> topics) {
        this.readAhead = new ReadAhead(readAheadWorker::submit, SCRATCH::get);
        this.topics = topics;
        this.workers = workers;
        this.failures = failures;
    }

    private void readAsync(
            PartitionRaftGroup group,
            PartitionView view,
            TopicStore.ReadRequest request,
            Consumer<Exception> failed,
            Consumer<ReadOutcome> done,
            DiskRead diskRead) {
        long offset = request.offset();
        Runnable read = () -> done.accept(readWithRetry(group, view, offset, failed, diskRead));
        PayloadTier tier = group.machine().tier();
        workers.get(group.group().id() % workers.size())
                .submit(
                        () -> {
                            if (!mayBeEvicted(view, offset, tier.localFrom(view.id()))) {
                                read.run();
                            } else if (request.localOnly()) {
                                done.accept(new ReadOutcome.Unavailable("The records are evicted"));
                            } else {
                                tier.executeRemoteRead(read);
                            }
                        });
    }

    /// May read the index from disk. Addresses grow with offsets, except in the compacted prefix.
    private static boolean mayBeEvicted(PartitionView view, long offset, long localFrom) {
        try {
            return localFrom > 0
                    && (offset < view.compaction().end() || isStoredBelow(view, offset, localFrom));
        } catch (RuntimeException e) { // The read fails in the same way, and reports it.
            return false;
        }
    }

    static PartitionOffsets offsetsOf(PartitionView view, int leaderEpoch) {
        return new PartitionOffsets(
                view.start(), view.end(), view.stableEnd(), leaderEpoch, view.bytes());
    }

    /// May read the index from disk.
    static TopicStore.TierOffsets tierOffsetsOf(PartitionView view, PayloadTier tier) {
        long uploadedEnd = firstOffsetFrom(view, tier.uploadedEnd(view.id()));
        return new TopicStore.TierOffsets(
                firstOffsetFrom(view, tier.localFrom(view.id())),
                uploadedEnd > view.start() ? uploadedEnd : -1);
    }

    private static long firstOffsetFrom(PartitionView view, long address) {
        long low = view.start();
        long high = address == 0 ? low : view.end();
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (isStoredBelow(view, middle, address)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static boolean isStoredBelow(PartitionView view, long offset, long address) {
        return view.batches(offset, view.end(), 1).stream()
                .anyMatch(batch -> batch.address() < address);
    }

    /// See [TopicStore#read].
    void read(PartitionRaftGroup group, TopicStore.ReadRequest read, Consumer<ReadOutcome> done) {
        long offset = read.offset();
        int maxBytes = read.maxBytes();
        boolean committedOnly = read.committedOnly();
        PartitionView view = group.machine().partition(read.topic().partitionId(read.partition()));
        if (view == null) {
            // The leader opens a partition shortly after its topic is created.
            boolean isDeleted = topics.get().isDeleted(read.topic().partitionId(read.partition()));
            done.accept(isDeleted ? new NoPartition() : new ReadOutcome.NotLeader());
            return;
        }
        PartitionOffsets offsets = offsetsOf(view, group.leaderEpoch());
        if (offset < view.start() || offset > view.end()) {
            done.accept(new OutOfRange(offsets));
            return;
        }
        long end = committedOnly ? view.stableEnd() : view.end();
        if (offset >= end) {
            done.accept(new Found(offsets, StoredRecords.NONE, List.of()));
            return;
        }
        PayloadStore payloads = group.payloads(view.id());
        if (view.isIndexedInHeap(offset)) {
            List<BatchLocation> locations = splitAtLargeBatch(view.batches(offset, end, maxBytes));
            if (locations.isEmpty()) {
                StoredRecords gap = EmptyBatch.between(offset, end, view.epochOf(offset));
                done.accept(new Found(offsets, gap, List.of()));
                return;
            }
            List<ByteBuffer> cached = cachedPrefix(payloads, locations);
            if (!cached.isEmpty()) {
                StoredRecords records = StoredBatches.of(view, locations, cached);
                done.accept(found(view, offsets, offset, records, committedOnly));
                return;
            }
        }
        readAsync(
                group,
                view,
                read,
                cause -> failures.onFailure(read.topic(), read.partition(), cause),
                done,
                snapshot -> {
                    List<BatchLocation> locations =
                            splitAtLargeBatch(snapshot.batches(offset, end, maxBytes));
                    StoredRecords records =
                            read.forClient() && !isLarge(locations)
                                    ? LazyBatches.read(snapshot, locations, payloads, SCRATCH.get())
                                    : readEagerly(snapshot, locations, payloads);
                    if (read.forClient() && records.bytes() > 0) {
                        readAhead.request(snapshot, payloads, records.nextOffset(), maxBytes);
                    }
                    return found(snapshot, offsets, offset, records, committedOnly);
                });
    }

    private interface DiskRead {
        ReadOutcome read(PartitionView snapshot) throws IOException;
    }

    /// A read may fail without corruption, because its records were removed meanwhile. After a
    /// truncation beyond the offset it is out of range, which makes the consumer reset its position.
    /// After any other truncation or a compaction the read is retried.
    private static ReadOutcome readWithRetry(
            PartitionRaftGroup group,
            PartitionView view,
            long offset,
            Consumer<Exception> failed,
            DiskRead diskRead) {
        PartitionView snapshot = view;
        while (true) {
            try {
                return diskRead.read(snapshot);
            } catch (IOException | RuntimeException e) {
                if (!group.isServing()) {
                    return new ReadOutcome.NotLeader();
                }
                PartitionView current = group.machine().partition(view.id());
                if (current == null) {
                    return new NoPartition();
                }
                if (e instanceof RemoteReadException) {
                    return new ReadOutcome.Unavailable(String.valueOf(e.getMessage()));
                }
                if (offset < current.start()) {
                    return new OutOfRange(offsetsOf(current, group.leaderEpoch()));
                }
                if (current.start() == snapshot.start()
                        && current.compaction().end() == snapshot.compaction().end()) {
                    failed.accept(e);
                    return new Corrupt(String.valueOf(e.getMessage()));
                }
                snapshot = current;
            }
        }
    }

    private static ReadOutcome found(
            PartitionView view,
            PartitionOffsets offsets,
            long offset,
            StoredRecords records,
            boolean committedOnly) {
        List<AbortedTransaction> aborted = List.of();
        if (committedOnly && records.bytes() > 0 && !view.aborted().isEmpty()) {
            aborted =
                    view.abortedBetween(offset, records.nextOffset()).stream()
                            .map(
                                    transaction ->
                                            new AbortedTransaction(
                                                    transaction.producerId(),
                                                    transaction.firstOffset()))
                            .toList();
        }
        return new Found(offsets, records, aborted);
    }

    /// A large batch is always read alone. Returns the first batch if it is large, otherwise the
    /// batches before the first large one.
    private static List<BatchLocation> splitAtLargeBatch(List<BatchLocation> locations) {
        for (int i = 0; i < locations.size(); i++) {
            if (locations.get(i).bytes() > BatchRules.MAX_SMALL_BYTES) {
                return locations.subList(0, Math.max(1, i));
            }
        }
        return locations;
    }

    private static boolean isLarge(List<BatchLocation> locations) {
        return !locations.isEmpty() && locations.getFirst().bytes() > BatchRules.MAX_SMALL_BYTES;
    }

    /// Returns the leading batches that are cached in memory.
    private static List<ByteBuffer> cachedPrefix(
            PayloadStore payloads, List<BatchLocation> locations) {
        List<ByteBuffer> found = new ArrayList<>(locations.size());
        for (BatchLocation location : locations) {
            @Nullable ByteBuffer payload = payloads.cached(location.address(), location.bytes());
            if (payload == null) {
                break;
            }
            found.add(payload);
        }
        return found;
    }

    private static StoredRecords readEagerly(
            PartitionView view, List<BatchLocation> locations, PayloadStore payloads)
            throws IOException {
        if (locations.isEmpty()) {
            // Compaction removed all records in this range.
            return StoredRecords.NONE;
        }
        if (isLarge(locations)) {
            BatchLocation location = locations.getFirst();
            return LargeBatch.read(
                    location, view.epochOf(location.baseOffset()), payloads, SCRATCH.get());
        }
        List<ByteBuffer> found = new ArrayList<>(locations.size());
        for (BatchLocation location : locations) {
            try {
                found.add(payloads.read(location.address(), location.bytes()));
            } catch (IOException e) {
                if (found.isEmpty()) {
                    throw e;
                }
                break; // The next read starts at this batch, and gets the error.
            }
        }
        return StoredBatches.of(view, locations, found);
    }
}
