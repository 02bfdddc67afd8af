package io.mainstay.topics.search;

import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.RecordSearch;
import io.mainstay.topics.api.RecordSearch.Header;
import io.mainstay.topics.api.RecordSearch.RecordPreview;
import io.mainstay.topics.api.RecordSearch.Result;
import io.mainstay.topics.rules.BatchRules;

import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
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

    private final Source source;
    private final RecordSearch request;
    private final Executor workers;
    private final List<RecordPreview> found = new ArrayList<>();
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private long next;
    private int reads;

    /// The partition to search, on any node with a replica.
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
                boolean enough = collect(MemoryRecords.readableRecords(records.copy()));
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
            case ReadOutcome.NotLeader() ->
                    complete("This node is not the leader of the partition");
            case ReadOutcome.Corrupt(String message) -> complete(message);
        }
    }

    private void complete(String error) {
        result.complete(new Result(found, next, error));
    }

    /// @return whether the requested number of records is reached
    private boolean collect(MemoryRecords records) {
        for (RecordBatch batch : records.batches()) {
            if (!batch.isControlBatch()) {
                try (CloseableIterator<Record> each =
                        batch.streamingIterator(
                                BufferSupplier.NO_CACHING,
                                BatchRules.MAX_DECOMPRESSED_RECORD_BYTES)) {
                    while (each.hasNext()) {
                        Record record = each.next();
                        if (matches(record)) {
                            found.add(preview(record));
                            if (found.size() == request.maxRecords()) {
                                next = record.offset() + 1;
                                return true;
                            }
                        }
                    }
                }
            }
            next = Math.max(next, batch.nextOffset());
        }
        return false;
    }

    private boolean matches(Record record) {
        boolean isInRange =
                record.offset() >= next
                        && (request.sinceMs() < 0 || record.timestamp() >= request.sinceMs());
        return isInRange
                && (request.key() == null
                        || (record.hasKey()
                                && record.key().equals(ByteBuffer.wrap(request.key()))));
    }

    private RecordPreview preview(Record record) {
        List<Header> headers =
                Arrays.stream(record.headers())
                        .limit(MAX_HEADERS)
                        .map(
                                header ->
                                        new Header(
                                                header.key(),
                                                header.value() == null
                                                        ? null
                                                        : truncate(
                                                                ByteBuffer.wrap(header.value()))))
                        .toList();
        return new RecordPreview(
                record.offset(),
                record.timestamp(),
                record.hasKey() ? truncate(record.key()) : null,
                record.hasValue() ? truncate(record.value()) : null,
                Math.max(0, record.valueSize()),
                headers);
    }

    private byte[] truncate(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return new byte[0];
        }
        byte[] prefix = new byte[Math.min(request.maxFieldBytes(), bytes.remaining())];
        bytes.duplicate().get(prefix);
        return prefix;
    }
}
