package io.mainstay.topics;

import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.rules.BatchRules;

import java.nio.ByteBuffer;

/// Builds batches with valid headers and dummy record bytes, for tests that do not parse the
/// records.
public final class TestBatches {

    private static final int RECORD_BYTES = 20;

    private TestBatches() {}

    /// Builds a batch of a non-idempotent producer.
    public static ByteBuffer plain(int records, long timeMs) {
        return of(records, timeMs, -1, (short) -1, -1, 0);
    }

    public static ByteBuffer idempotent(int records, long producer, int epoch, int sequence) {
        return of(records, 1_000, producer, (short) epoch, sequence, 0);
    }

    /// Builds a batch that belongs to the producer's transaction.
    public static ByteBuffer transactional(int records, long producer, int sequence) {
        return of(records, 1_000, producer, (short) 0, sequence, 0x10);
    }

    /// Builds a marker that ends the producer's transaction.
    public static ByteBuffer marker(long producer) {
        return of(1, 1_000, producer, (short) 0, -1, 0x30);
    }

    private static ByteBuffer of(
            int records, long timeMs, long producer, short epoch, int sequence, int attributes) {
        int bytes = BatchHeader.BYTES + records * RECORD_BYTES;
        ByteBuffer batch = ByteBuffer.allocate(bytes);
        batch.putLong(0).putInt(bytes - BatchHeader.BEFORE_LENGTH_BYTES).putInt(-1);
        batch.put((byte) BatchHeader.MAGIC).putInt(0).putShort((short) attributes);
        batch.putInt(records - 1).putLong(timeMs).putLong(timeMs);
        batch.putLong(producer).putShort(epoch).putInt(sequence).putInt(records);
        while (batch.hasRemaining()) {
            batch.put((byte) (timeMs + batch.position()));
        }
        batch.flip();
        return batch.putInt(BatchHeader.CRC_AT, BatchRules.crc(batch));
    }
}
