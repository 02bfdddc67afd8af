package io.mainstay.topics.stream;

import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.Header;
import io.mainstay.topics.api.ReadOutcome.AbortedTransaction;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Encodes records as one batch, and decodes batches into records.
final class RecordBatchCodec {

    /// The limit for one record after decompression, because a small batch can expand to any size.
    private static final int MAX_RECORD_BYTES = 64 << 20;

    /// A read stops after this many bytes of records, because compressed batches may hold far more.
    private static final int MAX_READ_BYTES = 8 << 20;

    /// The heap overhead of a record beyond its bytes.
    private static final int ENTRY_BYTES = 64;

    private RecordBatchCodec() {}

    static ByteBuffer encode(List<Entry> records) {
        return MemoryRecords.withRecords(
                        Compression.NONE,
                        records.stream().map(RecordBatchCodec::record).toArray(SimpleRecord[]::new))
                .buffer();
    }

    private static SimpleRecord record(Entry entry) {
        return new SimpleRecord(
                entry.timeMs(),
                entry.key(),
                entry.value(),
                entry.headers().stream()
                        .map(header -> new RecordHeader(header.name(), header.value()))
                        .toArray(RecordHeader[]::new));
    }

    /// The records from an offset on, excluding those of aborted transactions.
    ///
    /// @param next the offset to read next
    record Decoded(List<Entry> records, long next) {}

    static Decoded decode(long offset, ByteBuffer batches, List<AbortedTransaction> aborted) {
        ArrayDeque<AbortedTransaction> upcoming =
                new ArrayDeque<>(
                        aborted.stream()
                                .sorted(Comparator.comparing(AbortedTransaction::firstOffset))
                                .toList());
        Set<Long> abortedProducers = new HashSet<>();
        List<Entry> found = new ArrayList<>();
        long next = offset;
        long room = MAX_READ_BYTES;
        for (RecordBatch batch : MemoryRecords.readableRecords(batches).batches()) {
            while (!upcoming.isEmpty() && upcoming.getFirst().firstOffset() <= batch.lastOffset()) {
                abortedProducers.add(upcoming.removeFirst().producerId());
            }
            if (batch.isControlBatch()) {
                if (isAbort(batch)) {
                    abortedProducers.remove(batch.producerId());
                }
            } else if (!batch.isTransactional() || !abortedProducers.contains(batch.producerId())) {
                room = add(batch, offset, room, found);
                if (room <= 0) {
                    return new Decoded(found, found.getLast().offset() + 1);
                }
            }
            next = Math.max(next, batch.nextOffset());
        }
        return new Decoded(found, next);
    }

    private static boolean isAbort(RecordBatch batch) {
        for (Record marker : batch) {
            return ControlRecordType.parse(marker.key()) == ControlRecordType.ABORT;
        }
        return false;
    }

    /// Adds records until `room` bytes are used, and returns the remaining bytes.
    private static long add(RecordBatch batch, long offset, long room, List<Entry> found) {
        long left = room;
        try (CloseableIterator<Record> each =
                batch.streamingIterator(BufferSupplier.NO_CACHING, MAX_RECORD_BYTES)) {
            while (left > 0 && each.hasNext()) {
                Record record = each.next();
                if (record.offset() >= offset) {
                    left -= ENTRY_BYTES + record.sizeInBytes();
                    found.add(
                            new Entry(
                                    record.offset(),
                                    record.timestamp(),
                                    bytes(record.key()),
                                    bytes(record.value()),
                                    Arrays.stream(record.headers())
                                            .map(
                                                    recordHeader ->
                                                            new Header(
                                                                    recordHeader.key(),
                                                                    recordHeader.value()))
                                            .toList()));
                }
            }
        }
        return left;
    }

    private static byte @Nullable [] bytes(@Nullable ByteBuffer field) {
        if (field == null) {
            return null;
        }
        byte[] copy = new byte[field.remaining()];
        field.duplicate().get(copy);
        return copy;
    }
}
