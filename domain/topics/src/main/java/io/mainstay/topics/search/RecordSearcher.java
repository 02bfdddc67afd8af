package io.mainstay.topics.search;

import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.RecordSearch;
import io.mainstay.topics.api.RecordSearch.RecordPreview;
import io.mainstay.topics.api.RecordSearch.Result;
import io.mainstay.topics.api.RecordSelector;
import io.mainstay.topics.batch.StoredBatchReader;

import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Executes one [RecordSearch]. Reads the partition in chunks, one at a time, until it has enough
/// matches or reaches its scan limit.
public final class RecordSearcher {

    private static final int READ_BYTES = 1 << 20;
    private static final int MAX_READS = 32;
    private static final int MAX_HEADERS = 32;

    /// Bounds the time of a search in highly compressed batches.
    private static final int MAX_SCANNED_BYTES = 256 << 20;

    private final Source source;
    private final RecordSearch request;
    private final Executor workers;
    private final RecordMatcher matcher;
    private final List<RecordPreview> found = new ArrayList<>();
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private long next;
    private int reads;
    private long scannedBytes;

    /// The partition to search, which may be hosted on other nodes.
    public interface Source {
        void read(long offset, int maxBytes, Consumer<ReadOutcome> done);

        /// Returns the offset of the first record at or after that time, or else the log end
        /// offset.
        CompletableFuture<Long> offsetSince(long timeMs);
    }

    /// @param workers decompress and parse records, which may be slow
    public RecordSearcher(Source source, RecordSearch request, Executor workers) {
        this.source = source;
        this.request = request;
        this.workers = workers;
        this.matcher =
                new RecordMatcher(
                        new RecordSelector(
                                request.key(), "", request.maxFieldBytes(), MAX_HEADERS));
        this.next = request.offset();
    }

    /// Starts the search. Call it only once.
    public CompletableFuture<Result> start() {
        if (request.sinceMs() < 0) {
            readNext();
        } else {
            var _ =
                    source.offsetSince(request.sinceMs())
                            .whenComplete(
                                    (offset, failure) -> {
                                        if (offset == null) {
                                            complete("Search by timestamp failed: " + failure);
                                        } else {
                                            next = offset;
                                            readNext();
                                        }
                                    });
        }
        return result;
    }

    private void readNext() {
        source.read(next, READ_BYTES, this::scheduleScan);
    }

    private void scheduleScan(ReadOutcome outcome) {
        workers.execute(
                () -> {
                    try {
                        scan(outcome);
                    } catch (RuntimeException e) {
                        complete("Cannot read the records at offset %d: %s".formatted(next, e));
                    }
                });
    }

    private void scan(ReadOutcome outcome) {
        switch (outcome) {
            case ReadOutcome.Found(var offsets, var records, var _) -> {
                if (records.bytes() == 0) {
                    next = Math.max(next, offsets.end());
                    complete("");
                    return;
                }
                boolean enough = collect(records.copy());
                reads++;
                if (enough || reads == MAX_READS || next >= offsets.end()) {
                    complete("");
                } else {
                    readNext();
                }
            }
            case ReadOutcome.OutOfRange(var offsets) ->
                    complete(
                            "Offset out of range: the partition has offsets %d to %d"
                                    .formatted(offsets.start(), offsets.end()));
            case ReadOutcome.NoPartition() -> complete("The partition does not exist");
            case ReadOutcome.NotLeader() -> complete("The partition has no reachable leader");
            case ReadOutcome.Unavailable(String message) -> complete(message);
            case ReadOutcome.Corrupt(String message) -> complete(message);
        }
    }

    private void complete(String error) {
        result.complete(new Result(found, next, error));
    }

    /// @return whether the requested number of records, or the scan limit, is reached
    private boolean collect(ByteBuffer batches) {
        int position = batches.position();
        for (RecordBatch batch : MemoryRecords.readableRecords(batches).batches()) {
            ByteBuffer bytes = batches.slice(position, batch.sizeInBytes());
            position += batch.sizeInBytes();
            if (!batch.isControlBatch()) {
                try (StoredBatchReader record = new StoredBatchReader(bytes)) {
                    while (record.next()) {
                        scannedBytes += record.remaining();
                        if (addIfMatches(record) && found.size() == request.maxRecords()) {
                            next = record.offset() + 1;
                            return true;
                        }
                    }
                }
            }
            next = Math.max(next, batch.nextOffset());
            if (scannedBytes >= MAX_SCANNED_BYTES) {
                return true;
            }
        }
        return false;
    }

    private boolean addIfMatches(StoredBatchReader record) {
        if (record.offset() < next
                || (request.sinceMs() >= 0 && record.timestamp() < request.sinceMs())) {
            return false;
        }
        RecordPreview match = matcher.read(record);
        return match != null && found.add(match);
    }
}
