package io.mainstay.topics.stream;

import io.mainstay.common.memory.HeapLimit;
import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.Header;
import io.mainstay.topics.api.ReadOutcome.AbortedTransaction;
import io.mainstay.topics.batch.StoredBatchReader;
import io.mainstay.topics.rules.BatchRules;

import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Encodes records as one batch, and decodes batches into records.
public final class RecordBatchCodec {

    /// The limit for the heap of one record, because a small batch can expand to any size. A
    /// delivery copies the record twice more.
    private static final long MAX_RECORD_BYTES =
            Math.max(BatchRules.MAX_BATCH_BYTES + 1024L, HeapLimit.TOPIC_RECORD.value());

    /// A read stops after this many bytes of records, because compressed batches may hold far more.
    private static final int MAX_READ_BYTES = 8 << 20;

    /// A record needs more heap than a read may use.
    static final class OversizedRecordException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        OversizedRecordException(long offset, long bytes, long maxBytes) {
            super(
                    "the record at offset %d needs %d bytes of memory (allowed: %d)"
                            .formatted(offset, bytes, maxBytes));
        }
    }

    private RecordBatchCodec() {}

    /// Whether decoding these batches may cost far more than their size suggests.
    public static boolean hasCompressedBatch(ByteBuffer batches) {
        for (RecordBatch batch : MemoryRecords.readableRecords(batches).batches()) {
            if (batch.isCompressed()) {
                return true;
            }
        }
        return false;
    }

    public static ByteBuffer encode(List<Entry> records) {
        return MemoryRecords.withRecords(
                        Compression.NONE,
                        records.stream().map(RecordBatchCodec::record).toArray(SimpleRecord[]::new))
                .buffer();
    }

    /// Encodes the first batch of an idempotent producer's epoch.
    static ByteBuffer encode(long producer, short epoch, List<Entry> records) {
        return MemoryRecords.withIdempotentRecords(
                        Compression.NONE,
                        producer,
                        epoch,
                        0,
                        records.stream().map(RecordBatchCodec::record).toArray(SimpleRecord[]::new))
                .buffer();
    }

    static int batchBytes(Entry entry) {
        return DefaultRecordBatch.sizeInBytes(List.of(record(entry)));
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
    public record Decoded(List<Entry> records, long next) {}

    /// @throws OversizedRecordException only for the first record; a read stops before a later one
    static Decoded decode(long offset, ByteBuffer batches, List<AbortedTransaction> aborted) {
        return decode(offset, batches, aborted, MAX_RECORD_BYTES);
    }

    static Decoded decode(
            long offset,
            ByteBuffer batches,
            List<AbortedTransaction> aborted,
            long maxRecordBytes) {
        return decode(offset, batches, aborted, maxRecordBytes, Integer.MAX_VALUE);
    }

    /// Decodes at most `maxRecords`, which must be positive.
    public static Decoded decode(
            long offset,
            ByteBuffer batches,
            List<AbortedTransaction> aborted,
            long maxRecordBytes,
            int maxRecords) {
        ArrayDeque<AbortedTransaction> upcoming =
                new ArrayDeque<>(
                        aborted.stream()
                                .sorted(Comparator.comparing(AbortedTransaction::firstOffset))
                                .toList());
        Set<Long> abortedProducers = new HashSet<>();
        List<Entry> found = new ArrayList<>();
        long next = offset;
        long room = MAX_READ_BYTES;
        int position = batches.position();
        for (RecordBatch batch : MemoryRecords.readableRecords(batches).batches()) {
            ByteBuffer bytes = batches.slice(position, batch.sizeInBytes());
            position += batch.sizeInBytes();
            while (!upcoming.isEmpty() && upcoming.getFirst().firstOffset() <= batch.lastOffset()) {
                abortedProducers.add(upcoming.removeFirst().producerId());
            }
            if (batch.isControlBatch()) {
                if (isAbort(batch)) {
                    abortedProducers.remove(batch.producerId());
                }
            } else if (!batch.isTransactional() || !abortedProducers.contains(batch.producerId())) {
                room = add(bytes, offset, room, maxRecordBytes, maxRecords, found);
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

    /// Adds the records that fit into `room` bytes, and returns the remaining bytes; none if a
    /// record was left out. The first record of a read may exceed the room.
    private static long add(
            ByteBuffer batch,
            long offset,
            long room,
            long maxRecordBytes,
            int maxRecords,
            List<Entry> found) {
        long left = room;
        try (StoredBatchReader reader = new StoredBatchReader(batch)) {
            while (left > 0 && reader.next()) {
                if (reader.offset() < offset) {
                    continue;
                }
                long maxBytes = found.isEmpty() ? maxRecordBytes : left;
                long bytes = (long) Entry.OVERHEAD_BYTES + reader.remaining();
                if (bytes <= maxBytes) {
                    byte[] key = reader.readField();
                    byte[] value = reader.readField();
                    int headers = reader.readLength();
                    bytes += (long) headers * Entry.OVERHEAD_BYTES;
                    if (bytes <= maxBytes) {
                        found.add(
                                new Entry(
                                        reader.offset(),
                                        reader.timestamp(),
                                        key,
                                        value,
                                        readHeaders(reader, headers)));
                        left = found.size() < maxRecords ? left - bytes : 0;
                        continue;
                    }
                }
                if (found.isEmpty()) {
                    throw new OversizedRecordException(reader.offset(), bytes, maxBytes);
                }
                return 0;
            }
        }
        return left;
    }

    private static List<Header> readHeaders(StoredBatchReader reader, int count) {
        if (count == 0) {
            return List.of();
        }
        if (count < 0) {
            throw new InvalidRecordException("a record has a negative number of headers");
        }
        List<Header> headers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] name = reader.readField();
            if (name == null) {
                throw new InvalidRecordException("a record has a header without a key");
            }
            headers.add(new Header(new String(name, StandardCharsets.UTF_8), reader.readField()));
        }
        return headers;
    }
}
