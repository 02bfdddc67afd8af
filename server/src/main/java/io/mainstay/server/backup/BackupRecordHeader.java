package io.mainstay.server.backup;

import io.mainstay.kernel.journal.RecordType;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// The header that precedes each journal record in a backup.
record BackupRecordHeader(RecordType type, int group, long baseOffset, long lastOffset, int epoch) {

    private static final int BYTES = 1 + Integer.BYTES + 2 * Long.BYTES + Integer.BYTES;

    static ByteBuffer encode(
            RecordType type, int group, long baseOffset, long lastOffset, int epoch) {
        return ByteBuffer.allocate(BYTES)
                .put((byte) type.number())
                .putInt(group)
                .putLong(baseOffset)
                .putLong(lastOffset)
                .putInt(epoch)
                .flip();
    }

    /// Leaves `payload` positioned at the record's own bytes.
    static BackupRecordHeader decode(ByteBuffer payload) throws IOException {
        int number = payload.get();
        RecordType type =
                Arrays.stream(RecordType.values())
                        .filter(each -> each.number() == number)
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "The backup contains a record type that is unknown to this release ("
                                                        + number
                                                        + "): restore it with the release that created it, or a later one"));
        return new BackupRecordHeader(
                type, payload.getInt(), payload.getLong(), payload.getLong(), payload.getInt());
    }
}
