package io.mainstay.topics.search;

import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.TopicScan;
import io.mainstay.topics.api.TopicScan.Range;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/// Executes one [TopicScan] as a k-way merge of its partitions, with one read at a time.
///
/// The page ends early at a limit on reads, decompressed bytes or memory. The remaining ranges
/// carry the timestamp that each partition has reached, so the next page continues the merge
/// without reading every partition first. The node keeps no state between pages.
public final class TopicScanner {
    private static final int MAX_READS = 256;
    private static final int MAX_SCANNED_BYTES = 64 << 20;
    private static final int MAX_HEAP_BYTES = 4 << 20;
    private static final int MIN_BUFFERED = 16;

    private final TopicStore store;
    private final TopicScan request;
    private final Executor workers;
    private final RecordMatcher matcher;
    private final List<PartitionScan> partitions = new ArrayList<>();
    private final PriorityQueue<PartitionScan> merge =
            new PriorityQueue<>(
                    Comparator.comparingLong(PartitionScan::rank)
                            .thenComparingInt(PartitionScan::partition));
    private final List<TopicScan.Match> matches = new ArrayList<>();
    private final List<Range> ends = new ArrayList<>();
    private final Map<Integer, Range> resumed = new HashMap<>();
    private int reads;
    private long scannedBytes;
    private long heapBytes;
    private long deleted;

    /// @param workers decompress and parse records, which may be slow
    public TopicScanner(TopicStore store, TopicScan request, Executor workers) {
        this.store = store;
        this.request = request;
        this.workers = workers;
        this.matcher = new RecordMatcher(request.selector());
        if (request.start() instanceof TopicScan.Resume resume) {
            resume.ranges().forEach(range -> resumed.put(range.partition(), range));
        }
    }

    /// Starts the scan. Call it only once.
    public CompletableFuture<TopicScan.Result> start() {
        List<Long> ids =
                request.partition() < 0
                        ? request.topic().partitionIds()
                        : List.of(request.topic().partitionId(request.partition()));
        return store.currentOffsets(ids)
                .thenComposeAsync(offsets -> open(ids, offsets), workers)
                .thenCompose(_ -> advance());
    }

    private CompletableFuture<?> open(List<Long> ids, Map<Long, PartitionOffsets> all) {
        int maxBuffered =
                Math.min(
                        request.maxRecords(), MIN_BUFFERED + 2 * request.maxRecords() / ids.size());
        CompletableFuture<?> opened = CompletableFuture.completedFuture(true);
        for (long id : ids) {
            int partition = TopicView.indexOf(id);
            PartitionOffsets offsets = all.get(id);
            if (offsets == null) {
                throw unreadable(partition, "it has no reachable leader");
            }
            ends.add(new Range(partition, endOf(offsets), endOf(offsets), Range.UNREAD));
            opened =
                    opened.thenCompose(_ -> rangeOf(partition, offsets))
                            .thenAccept(
                                    range -> {
                                        PartitionScan scan =
                                                new PartitionScan(request, range, maxBuffered);
                                        deleted += scan.skipTo(offsets.start());
                                        partitions.add(scan);
                                        enqueue(scan);
                                    });
        }
        return opened;
    }

    private long endOf(PartitionOffsets offsets) {
        return Math.max(
                offsets.start(), request.committedOnly() ? offsets.stableEnd() : offsets.end());
    }

    private CompletableFuture<Range> rangeOf(int partition, PartitionOffsets offsets) {
        return switch (request.start()) {
            case TopicScan.AtOffset(long offset) ->
                    CompletableFuture.completedFuture(rangeAt(partition, offsets, offset));
            case TopicScan.AtTime(long timeMs) ->
                    store.offsetForTime(request.topic(), partition, timeMs)
                            .thenApply(found -> found.map(TopicStore.TimedOffset::offset))
                            .thenApply(
                                    found ->
                                            rangeAt(
                                                    partition,
                                                    offsets,
                                                    found.orElse(offsets.end())));
            case TopicScan.Resume(var _, boolean follow) -> {
                Range old =
                        resumed.getOrDefault(partition, new Range(partition, 0, 0, Range.UNREAD));
                long to = follow ? Math.max(old.to(), endOf(offsets)) : old.to();
                yield CompletableFuture.completedFuture(
                        new Range(partition, old.from(), to, old.timeMs()));
            }
        };
    }

    /// A forward range starts at an explicit offset even outside the log. Deleted offsets are then
    /// reported, and a scan that follows the log returns nothing before that offset.
    private Range rangeAt(int partition, PartitionOffsets offsets, long offset) {
        long at = Math.clamp(offset, offsets.start(), endOf(offsets));
        if (request.backward()) {
            return new Range(partition, offsets.start(), at, Range.UNREAD);
        }
        long from = offset == 0 || offset == Long.MAX_VALUE ? at : offset;
        return new Range(partition, from, Math.max(from, endOf(offsets)), Range.UNREAD);
    }

    private void enqueue(PartitionScan scan) {
        if (!scan.isDone()) {
            merge.add(scan);
        }
    }

    private CompletableFuture<TopicScan.Result> advance() {
        while (!merge.isEmpty() && matches.size() < request.maxRecords()) {
            PartitionScan next = merge.remove();
            if (next.hasMatch()) {
                matches.add(new TopicScan.Match(next.partition(), next.take()));
                enqueue(next);
            } else if (reads < MAX_READS
                    && scannedBytes < MAX_SCANNED_BYTES
                    && heapBytes < MAX_HEAP_BYTES) {
                return read(next).thenComposeAsync(outcome -> onRead(next, outcome), workers);
            } else {
                break;
            }
        }
        List<Range> remaining = partitions.stream().map(PartitionScan::remaining).toList();
        return CompletableFuture.completedFuture(
                new TopicScan.Result(matches, remaining, ends, deleted));
    }

    private CompletableFuture<ReadOutcome> read(PartitionScan scan) {
        reads++;
        CompletableFuture<ReadOutcome> outcome = new CompletableFuture<>();
        store.readOrForward(
                new TopicStore.ReadRequest(
                        request.topic(),
                        scan.partition(),
                        scan.readOffset(),
                        PartitionScan.READ_BYTES,
                        request.committedOnly()),
                0,
                outcome::complete);
        return outcome;
    }

    private CompletableFuture<TopicScan.Result> onRead(PartitionScan scan, ReadOutcome outcome) {
        int partition = scan.partition();
        switch (outcome) {
            case ReadOutcome.Found found -> {
                requireRange(scan, found.offsets());
                scannedBytes += scan.fill(found, matcher);
                heapBytes += scan.bufferedBytes();
            }
            case ReadOutcome.OutOfRange(var offsets) -> {
                requireRange(scan, offsets);
                deleted += scan.skipTo(offsets.start());
            }
            case ReadOutcome.NoPartition() -> throw unreadable(partition, "it does not exist");
            case ReadOutcome.NotLeader() ->
                    throw unreadable(partition, "it has no reachable leader");
            case ReadOutcome.Corrupt(String message) -> throw unreadable(partition, message);
            case ReadOutcome.Unavailable(String message) -> throw unreadable(partition, message);
        }
        enqueue(scan);
        return advance();
    }

    /// Keeps the empty read of a lagging replica from being taken for a compacted range.
    private void requireRange(PartitionScan scan, PartitionOffsets offsets) {
        if (endOf(offsets) < scan.remaining().to()) {
            throw unreadable(
                    scan.partition(),
                    "its replica has not reached offset " + scan.remaining().to());
        }
    }

    private CompletionException unreadable(int partition, String reason) {
        return new CompletionException(
                new IOException(
                        "Cannot read partition %d of topic '%s': %s"
                                .formatted(partition, request.topic().name(), reason)));
    }
}
