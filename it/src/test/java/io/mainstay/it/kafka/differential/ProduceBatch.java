package io.mainstay.it.kafka.differential;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/// A record batch in a produce request.
///
/// @param producerId -1 for none
/// @param records each with `timestamp`, `key` and `value`
record ProduceBatch(
        long producerId,
        long producerEpoch,
        long sequence,
        boolean transactional,
        CompressionType compression,
        List<KafkaMessage> records,
        Flaw flaw) {

    /// A defect in the bytes. Except for `CRC`, the checksum is correct.
    enum Flaw {
        NONE,
        CRC,
        COUNT_TOO_HIGH,
        LAST_OFFSET_TOO_HIGH,
        BASE_OFFSET,
        NO_MAX_TIMESTAMP,
        CONTROL,
        APPEND_TIME,
        MARKED_AS_GZIP,
        TRUNCATED,
        TWO_BATCHES,
        EMPTY
    }

    private static final int CRC_AT = 17;
    private static final int ATTRIBUTES_AT = 21;
    private static final int LAST_OFFSET_DELTA_AT = 23;
    private static final int MAX_TIMESTAMP_AT = 35;
    private static final int COUNT_AT = 57;

    ProduceBatch withProducerId(long id) {
        return new ProduceBatch(
                id, producerEpoch, sequence, transactional, compression, records, flaw);
    }

    MemoryRecords encode() {
        ByteBuffer bytes = intact();
        int flags = ATTRIBUTES_AT + 1;
        switch (flaw) {
            case COUNT_TOO_HIGH -> bytes.putInt(COUNT_AT, records.size() + 1);
            case LAST_OFFSET_TOO_HIGH -> bytes.putInt(LAST_OFFSET_DELTA_AT, records.size());
            case BASE_OFFSET -> bytes.putLong(0, 5);
            case NO_MAX_TIMESTAMP -> bytes.putLong(MAX_TIMESTAMP_AT, -1);
            case CONTROL -> bytes.put(flags, (byte) (bytes.get(flags) | 0x20));
            case APPEND_TIME -> bytes.put(flags, (byte) (bytes.get(flags) | 0x08));
            case MARKED_AS_GZIP -> bytes.put(flags, (byte) ((bytes.get(flags) & ~0x07) | 1));
            case NONE, CRC, TRUNCATED, TWO_BATCHES, EMPTY -> {}
        }
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(ATTRIBUTES_AT, bytes.limit() - ATTRIBUTES_AT));
        bytes.putInt(CRC_AT, (int) crc.getValue() + (flaw == Flaw.CRC ? 1 : 0));
        return MemoryRecords.readableRecords(
                switch (flaw) {
                    case TRUNCATED -> bytes.limit(bytes.limit() - 1);
                    case EMPTY -> bytes.limit(0);
                    case TWO_BATCHES ->
                            ByteBuffer.allocate(2 * bytes.limit())
                                    .put(bytes.duplicate())
                                    .put(bytes)
                                    .flip();
                    default -> bytes;
                });
    }

    private ByteBuffer intact() {
        SimpleRecord[] all = new SimpleRecord[records.size()];
        for (int i = 0; i < all.length; i++) {
            KafkaMessage one = records.get(i);
            Header[] headers =
                    i == 1 ? new Header[] {new RecordHeader("h", new byte[] {1})} : new Header[0];
            all[i] =
                    new SimpleRecord(
                            one.number("timestamp"),
                            bytes(one.get("key")),
                            bytes(one.get("value")),
                            headers);
        }
        return MemoryRecords.withRecords(
                        RecordBatch.MAGIC_VALUE_V2,
                        0,
                        Compression.of(compression).build(),
                        TimestampType.CREATE_TIME,
                        producerId,
                        (short) producerEpoch,
                        (int) sequence,
                        RecordBatch.NO_PARTITION_LEADER_EPOCH,
                        transactional,
                        all)
                .buffer();
    }

    private static byte @Nullable [] bytes(Object value) {
        return value instanceof String text ? text.getBytes(StandardCharsets.ISO_8859_1) : null;
    }

    /// Describes the complete batches of a response.
    static List<KafkaMessage> decode(MemoryRecords records) {
        List<KafkaMessage> batches = new ArrayList<>();
        for (RecordBatch batch : records.batches()) {
            batches.add(
                    KafkaMessage.of(
                            "base_offset", batch.baseOffset(),
                            "last_offset", batch.lastOffset(),
                            "leader_epoch", batch.partitionLeaderEpoch(),
                            "valid", batch.isValid(),
                            "compression", batch.compressionType().name,
                            "timestamp_type", batch.timestampType().name,
                            "max_timestamp", batch.maxTimestamp(),
                            "producer_id", batch.producerId(),
                            "producer_epoch", batch.producerEpoch(),
                            "base_sequence", batch.baseSequence(),
                            "transactional", batch.isTransactional(),
                            "control", batch.isControlBatch(),
                            "entries", entries(batch)));
        }
        return batches;
    }

    private static Object entries(RecordBatch batch) {
        List<KafkaMessage> entries = new ArrayList<>();
        try {
            for (Record record : batch) {
                entries.add(
                        KafkaMessage.of(
                                "offset", record.offset(),
                                "timestamp", record.timestamp(),
                                "key", KafkaMessageCodec.text(record.key()),
                                // The value of a marker is the epoch of its coordinator.
                                "value",
                                        batch.isControlBatch()
                                                ? ""
                                                : KafkaMessageCodec.text(record.value()),
                                "headers", Arrays.toString(record.headers())));
            }
        } catch (KafkaException unreadable) {
            return "unreadable";
        }
        return entries;
    }
}
