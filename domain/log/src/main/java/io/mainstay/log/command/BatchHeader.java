package io.mainstay.log.command;

import java.nio.ByteBuffer;

/// The head of a batch of records in Kafka's format 2, which is how records are sent, stored and
/// read.
///
/// ```
///  0            8        12       16      17    21           23                27       35      43           51       53         57      61
///  +------------+--------+--------+-------+-----+------------+-----------------+--------+-------+------------+--------+----------+-------+--------
///  | baseOffset | length | leader | magic | crc | attributes | lastOffsetDelta | first  | most  | producerId | epoch  | sequence | count | records
///  |            |        | epoch  |       |     |            |                 | timeMs | timeMs|            |        |          |       |
///  +------------+--------+--------+-------+-----+------------+-----------------+--------+-------+------------+--------+----------+-------+--------
/// ```
/// Big-endian. `length` counts the bytes behind itself; `crc` is the CRC32C of everything behind
/// itself. Offset and leader epoch lie before it, so they are written when a batch is read, and the
/// rest stays as its producer sent it.
///
/// @param lastOffsetDelta offset of the last record, counted from the first
/// @param maxTimestampMs the highest time of a record, Unix time in milliseconds; -1 if records
///     have none
/// @param producerId -1: the producer numbers nothing
/// @param sequence of the first record among those that the producer sent to this partition
public record BatchHeader(
        short attributes,
        int lastOffsetDelta,
        long maxTimestampMs,
        long producerId,
        short producerEpoch,
        int sequence) {

    public static final int BYTES = 61;

    /// Bytes that are written when a batch is read.
    public static final int PATCHED_BYTES = 16;

    public static final int LENGTH_AT = 8;
    public static final int LEADER_EPOCH_AT = 12;
    public static final int MAGIC_AT = 16;
    public static final int CRC_AT = 17;
    public static final int ATTRIBUTES_AT = 21;
    public static final int COUNT_AT = 57;

    /// The only format that is taken.
    public static final int MAGIC = 2;

    /// Bytes that `length` does not count.
    public static final int BEFORE_LENGTH_BYTES = 12;

    private static final int LAST_OFFSET_DELTA_AT = 23;
    public static final int BASE_TIMESTAMP_AT = 27;
    public static final int MAX_TIMESTAMP_AT = 35;
    private static final int PRODUCER_ID_AT = 43;
    private static final int PRODUCER_EPOCH_AT = 51;
    private static final int SEQUENCE_AT = 53;

    /// Attribute bits that name the codec: none, gzip, snappy, lz4 or zstd.
    public static final int CODEC_MASK = 0x07;

    public static final int UNCOMPRESSED = 0;
    public static final int ZSTD = 4;

    /// Attribute: all records have the highest time of the batch.
    public static final int LOG_APPEND_TIME = 0x08;

    private static final int TRANSACTIONAL = 0x10;
    private static final int CONTROL = 0x20;

    /// @param batch begins at the buffer's position, and has at least [#BYTES]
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

    /// The codec's id of the batch that begins at the buffer's position.
    public static int codec(ByteBuffer batch) {
        return batch.getShort(batch.position() + ATTRIBUTES_AT) & CODEC_MASK;
    }

    public boolean hasProducer() {
        return producerId >= 0;
    }

    /// Whether its records count only once their transaction is committed.
    public boolean isTransactional() {
        return (attributes & TRANSACTIONAL) != 0;
    }

    /// Whether it holds no records of clients but the end of a transaction.
    public boolean isControl() {
        return (attributes & CONTROL) != 0;
    }

    /// The number behind that of a record, or of so many records less one: numbers begin again at 0 behind the highest.
    public static int sequence(int first, int delta) {
        return first > Integer.MAX_VALUE - delta
                ? delta - (Integer.MAX_VALUE - first) - 1
                : first + delta;
    }

    /// The number of its last record.
    public int lastSequence() {
        return sequence(sequence, lastOffsetDelta);
    }
}
