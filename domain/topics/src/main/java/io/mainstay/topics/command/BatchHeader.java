package io.mainstay.topics.command;

import java.nio.ByteBuffer;

/// The header of a record batch in Kafka's format 2, in which records are sent, stored and read.
///
/// ```
///  0            8        12       16      17    21           23                27       35      43           51       53         57      61
///  +------------+--------+--------+-------+-----+------------+-----------------+--------+-------+------------+--------+----------+-------+--------
///  | baseOffset | length | leader | magic | crc | attributes | lastOffsetDelta | base   | max   | producerId | epoch  | sequence | count | records
///  |            |        | epoch  |       |     |            |                 | timeMs | timeMs|            |        |          |       |
///  +------------+--------+--------+-------+-----+------------+-----------------+--------+-------+------------+--------+----------+-------+--------
/// ```
/// Big-endian. `length` counts the bytes after it; `crc` is the CRC32C of everything after it. The
/// base offset and leader epoch precede the CRC, so they are filled in when a batch is read, and
/// the rest stays as the producer sent it.
///
/// @param lastOffsetDelta the offset of the last record, relative to the first
/// @param maxTimestampMs the highest record timestamp, in Unix milliseconds; -1 if the records have
///     none
/// @param producerId -1 for a non-idempotent producer
/// @param sequence the first record's sequence number, counted per producer and partition
public record BatchHeader(
        short attributes,
        int lastOffsetDelta,
        long maxTimestampMs,
        long producerId,
        short producerEpoch,
        int sequence) {

    public static final int BYTES = 61;

    /// The length of the prefix that is rewritten when a batch is read.
    public static final int PATCHED_BYTES = 16;

    public static final int LENGTH_AT = 8;
    public static final int LEADER_EPOCH_AT = 12;
    public static final int MAGIC_AT = 16;
    public static final int CRC_AT = 17;
    public static final int ATTRIBUTES_AT = 21;
    public static final int COUNT_AT = 57;

    /// The only supported record format.
    public static final int MAGIC = 2;

    /// The length of the prefix that `length` does not count.
    public static final int BEFORE_LENGTH_BYTES = 12;

    public static final int LAST_OFFSET_DELTA_AT = 23;
    public static final int BASE_TIMESTAMP_AT = 27;
    public static final int MAX_TIMESTAMP_AT = 35;
    private static final int PRODUCER_ID_AT = 43;
    private static final int PRODUCER_EPOCH_AT = 51;
    private static final int SEQUENCE_AT = 53;

    /// Attribute bits that name the codec: none, gzip, snappy, lz4 or zstd.
    public static final int CODEC_MASK = 0x07;

    public static final int UNCOMPRESSED = 0;
    public static final int ZSTD = 4;

    /// Attribute bit for LogAppendTime: all records have the batch's max timestamp.
    public static final int LOG_APPEND_TIME = 0x08;

    private static final int TRANSACTIONAL = 0x10;
    private static final int CONTROL = 0x20;

    /// @param batch starts at the buffer's position, and has at least [#BYTES] bytes
    public static BatchHeader read(ByteBuffer batch) {
        int at = batch.position();
        return new BatchHeader(
                batch.getShort(at + ATTRIBUTES_AT),
                batch.getInt(at + LAST_OFFSET_DELTA_AT),
                batch.getLong(at + MAX_TIMESTAMP_AT),
                batch.getLong(at + PRODUCER_ID_AT),
                batch.getShort(at + PRODUCER_EPOCH_AT),
                batch.getInt(at + SEQUENCE_AT));
    }

    /// Returns the codec id of the batch that starts at the buffer's position.
    public static int codec(ByteBuffer batch) {
        return batch.getShort(batch.position() + ATTRIBUTES_AT) & CODEC_MASK;
    }

    /// Removes the producer id, epoch and sequence number. The caller updates the CRC.
    public static void clearProducer(ByteBuffer batch) {
        int at = batch.position();
        batch.putLong(at + PRODUCER_ID_AT, -1)
                .putShort(at + PRODUCER_EPOCH_AT, (short) -1)
                .putInt(at + SEQUENCE_AT, -1);
    }

    public boolean hasProducer() {
        return producerId >= 0;
    }

    /// Whether the records take effect only when their transaction commits.
    public boolean isTransactional() {
        return (attributes & TRANSACTIONAL) != 0;
    }

    /// Whether this is a control batch, which holds a transaction marker instead of client records.
    public boolean isControl() {
        return (attributes & CONTROL) != 0;
    }

    /// Adds `delta` to a sequence number. Sequence numbers wrap to 0 after [Integer#MAX_VALUE].
    public static int sequence(int first, int delta) {
        return first > Integer.MAX_VALUE - delta
                ? delta - (Integer.MAX_VALUE - first) - 1
                : first + delta;
    }

    /// Returns the sequence number of the last record.
    public int lastSequence() {
        return sequence(sequence, lastOffsetDelta);
    }
}
