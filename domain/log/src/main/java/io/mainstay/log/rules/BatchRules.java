package io.mainstay.log.rules;

import io.mainstay.kernel.group.Proposal;
import io.mainstay.log.api.AppendOutcome.Reason;
import io.mainstay.log.api.AppendOutcome.Refused;
import io.mainstay.log.command.BatchHeader;
import io.mainstay.log.command.LogCommandCodec;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Whether bytes of a producer are one batch of records. What is in the records is not looked at: they may be compressed, and are handed out as they came.
public final class BatchRules {

    /// The largest batch that fits a command.
    public static final int MOST_BYTES =
            Proposal.MAX_BYTES - Proposal.COMMAND_HEADER_BYTES - LogCommandCodec.APPEND_BYTES;

    private BatchRules() {}

    /// What is wrong with it; `null` if nothing is.
    ///
    /// @param batch from its position to its limit
    /// @param most bytes that its topic allows
    public static @Nullable Refused refusal(ByteBuffer batch, int most) {
        int bytes = batch.remaining();
        int at = batch.position();
        if (bytes < BatchHeader.BYTES) {
            return broken("a batch of records has at least 61 bytes, not " + bytes);
        }
        int magic = batch.get(at + BatchHeader.MAGIC_AT);
        if (magic != BatchHeader.MAGIC) {
            return broken("records of format " + magic + " are not taken, only those of format 2");
        }
        int length = batch.getInt(at + BatchHeader.LENGTH_AT);
        if (length != bytes - BatchHeader.BEFORE_LENGTH_BYTES) {
            return broken(
                    "one batch for each partition: its length is %d, but there are %d bytes"
                            .formatted(length, bytes - BatchHeader.BEFORE_LENGTH_BYTES));
        }
        if (bytes > Math.min(most, MOST_BYTES)) {
            return new Refused(
                    Reason.TOO_LARGE,
                    "a batch of %d bytes, allowed: %d"
                            .formatted(bytes, Math.min(most, MOST_BYTES)));
        }
        if (batch.getInt(at + BatchHeader.CRC_AT) != crc(batch)) {
            return broken("the checksum of the batch does not match its bytes");
        }
        return countRefusal(batch, at);
    }

    private static @Nullable Refused countRefusal(ByteBuffer batch, int at) {
        BatchHeader header = BatchHeader.read(batch);
        int count = batch.getInt(at + BatchHeader.COUNT_AT);
        if (count <= 0 || header.lastOffsetDelta() != count - 1) {
            return broken(
                    "a batch of %d records whose last one is number %d"
                            .formatted(count, header.lastOffsetDelta()));
        }
        if (header.isControl()) {
            return broken("clients do not write control batches");
        }
        return header.hasProducer() && (header.sequence() < 0 || header.producerEpoch() < 0)
                ? broken("a producer's id without its epoch or the number of the record")
                : null;
    }

    /// Whether a batch that was stored is what it was, but for its offset and leader epoch, which no checksum covers.
    ///
    /// @param batch from its position to its limit, at least [BatchHeader#BYTES]
    public static boolean isIntact(ByteBuffer batch) {
        int at = batch.position();
        return batch.getInt(at + BatchHeader.LENGTH_AT)
                        == batch.remaining() - BatchHeader.BEFORE_LENGTH_BYTES
                && batch.get(at + BatchHeader.MAGIC_AT) == BatchHeader.MAGIC
                && batch.getInt(at + BatchHeader.CRC_AT) == crc(batch);
    }

    /// Of everything behind the place of the checksum.
    public static int crc(ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        ByteBuffer rest = batch.duplicate();
        crc.update(rest.position(rest.position() + BatchHeader.ATTRIBUTES_AT));
        return (int) crc.getValue();
    }

    /// Gives the batch the time at which it came, in the place of its producer's.
    public static void stamp(ByteBuffer batch, long timeMs) {
        int at = batch.position();
        batch.putShort(
                at + BatchHeader.ATTRIBUTES_AT,
                (short)
                        (batch.getShort(at + BatchHeader.ATTRIBUTES_AT)
                                | BatchHeader.TIME_OF_APPEND));
        batch.putLong(at + BatchHeader.NEWEST_MS_AT, timeMs);
        batch.putInt(at + BatchHeader.CRC_AT, crc(batch));
    }

    private static Refused broken(String message) {
        return new Refused(Reason.BROKEN, message);
    }
}
