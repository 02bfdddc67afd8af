package io.mainstay.topics.rules;

import io.mainstay.common.Result.Rejected;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.command.PartitionCommandCodec;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Checks that a producer's bytes are one batch with a valid header and checksum. `BatchValidator`
/// checks the records inside.
public final class BatchRules {

    /// The largest batch that is stored: room for a record of 32 MiB with its key and headers.
    public static final int MAX_BATCH_BYTES = 33 << 20;

    /// The largest batch that fits into one raft log entry; larger ones are stored as large
    /// commands.
    public static final int MAX_SMALL_BYTES =
            Proposal.MAX_BYTES - Proposal.COMMAND_HEADER_BYTES - PartitionCommandCodec.APPEND_BYTES;

    /// The limit for one record of a compressed batch, because readers on the node hold it in the
    /// heap.
    public static final int MAX_DECOMPRESSED_RECORD_BYTES = 64 << 20;

    /// The limit for all records of a compressed batch, which bounds the time to validate it.
    public static final int MAX_DECOMPRESSED_BATCH_BYTES = 256 << 20;

    /// The smallest `length` of any record format.
    private static final int MIN_LENGTH = 14;

    private BatchRules() {}

    /// Checks that the bytes are exactly one batch of format 2. Returns the rejection, or `null` if
    /// they are.
    ///
    /// @param batch from its position to its limit
    public static @Nullable Rejected<AppendedBatch> validateFraming(ByteBuffer batch) {
        int bytes = batch.remaining();
        int at = batch.position();
        int length =
                bytes < BatchHeader.BEFORE_LENGTH_BYTES
                        ? MIN_LENGTH
                        : batch.getInt(at + BatchHeader.LENGTH_AT);
        int magic = bytes > BatchHeader.MAGIC_AT ? batch.get(at + BatchHeader.MAGIC_AT) : 0;
        if (length < MIN_LENGTH || magic < 0 || magic > BatchHeader.MAGIC) {
            return corrupt(
                    "Batch has an invalid length (%d) or format (%d)".formatted(length, magic));
        }
        if (length != bytes - BatchHeader.BEFORE_LENGTH_BYTES) {
            return invalid(
                    "Expected exactly one batch per partition, but the %d bytes are not a single batch"
                            .formatted(bytes));
        }
        if (magic != BatchHeader.MAGIC) {
            return invalid("Batch has format %d (allowed: 2)".formatted(magic));
        }
        return bytes < BatchHeader.BYTES
                ? corrupt("Batch of %d bytes is shorter than a batch header".formatted(bytes))
                : null;
    }

    /// Checks everything except the records. Returns the rejection, or `null` if the batch is
    /// valid.
    ///
    /// @param batch from its position to its limit
    /// @param maxBytes the topic's size limit
    public static @Nullable Rejected<AppendedBatch> validate(ByteBuffer batch, int maxBytes) {
        Rejected<AppendedBatch> framing = validateFraming(batch);
        if (framing != null) {
            return framing;
        }
        int bytes = batch.remaining();
        int at = batch.position();
        if (batch.getLong(at) != 0) {
            return invalid("Batch has base offset %d (allowed: 0)".formatted(batch.getLong(at)));
        }
        if (bytes > Math.min(maxBytes, MAX_BATCH_BYTES)) {
            return new Rejected<>(
                    AppendError.TOO_LARGE,
                    "Batch of %d bytes exceeds the limit of %d (max.message.bytes)"
                            .formatted(bytes, Math.min(maxBytes, MAX_BATCH_BYTES)));
        }
        if (batch.getInt(at + BatchHeader.CRC_AT) != crc(batch)) {
            return corrupt("Batch is corrupt: its CRC does not match its content");
        }
        return validateHeader(batch, at);
    }

    private static @Nullable Rejected<AppendedBatch> validateHeader(ByteBuffer batch, int at) {
        BatchHeader header = BatchHeader.read(batch);
        int count = batch.getInt(at + BatchHeader.COUNT_AT);
        if (count <= 0 || header.lastOffsetDelta() != count - 1) {
            return invalid(
                    "Batch has an invalid record count: %d records, last offset delta %d"
                            .formatted(count, header.lastOffsetDelta()));
        }
        if (header.isControl()) {
            return invalid("Clients must not write control batches");
        }
        if (BatchHeader.codec(batch) > BatchHeader.ZSTD) {
            return invalid("Batch has unknown compression codec " + BatchHeader.codec(batch));
        }
        return header.hasProducer() && (header.sequence() < 0 || header.producerEpoch() < 0)
                ? invalid("Batch has a producer id but no producer epoch or base sequence")
                : null;
    }

    /// Whether a stored batch passes its length, format and CRC checks. The CRC does not cover the
    /// base offset and leader epoch.
    ///
    /// @param batch from its position to its limit, at least [BatchHeader#BYTES] long
    public static boolean isIntact(ByteBuffer batch) {
        int at = batch.position();
        return batch.getInt(at + BatchHeader.LENGTH_AT)
                        == batch.remaining() - BatchHeader.BEFORE_LENGTH_BYTES
                && batch.get(at + BatchHeader.MAGIC_AT) == BatchHeader.MAGIC
                && batch.getInt(at + BatchHeader.CRC_AT) == crc(batch);
    }

    /// Computes the CRC32C of everything after the CRC field.
    public static int crc(ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        ByteBuffer rest = batch.duplicate();
        crc.update(rest.position(rest.position() + BatchHeader.ATTRIBUTES_AT));
        return (int) crc.getValue();
    }

    /// Replaces the producer's timestamp with the arrival time (LogAppendTime), and updates the
    /// CRC.
    public static void setLogAppendTime(ByteBuffer batch, long timeMs) {
        int at = batch.position();
        batch.putShort(
                at + BatchHeader.ATTRIBUTES_AT,
                (short)
                        (batch.getShort(at + BatchHeader.ATTRIBUTES_AT)
                                | BatchHeader.LOG_APPEND_TIME));
        batch.putLong(at + BatchHeader.MAX_TIMESTAMP_AT, timeMs);
        batch.putInt(at + BatchHeader.CRC_AT, crc(batch));
    }

    private static Rejected<AppendedBatch> invalid(String message) {
        return new Rejected<>(AppendError.INVALID, message);
    }

    private static Rejected<AppendedBatch> corrupt(String message) {
        return new Rejected<>(AppendError.CORRUPT, message);
    }
}
