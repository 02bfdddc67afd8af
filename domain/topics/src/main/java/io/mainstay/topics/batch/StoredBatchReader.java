package io.mainstay.topics.batch;

import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.rules.BatchRules;

import org.apache.kafka.common.InvalidRecordException;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/// Reads the records of a stored batch field by field, and allocates only the bytes that the caller
/// requests. Kafka's iterator builds each record as a whole, with an object for every header, so a
/// few kilobytes of compressed input can fill the heap.
///
/// After [#next], read the fields in their order: key, value, header count, and the name and value
/// of each header. The rest of a record may be left unread. Malformed records cause a
/// [RuntimeException]. Not thread-safe.
public final class StoredBatchReader implements AutoCloseable {

    private final RecordCursor cursor;
    private final BatchHeader header;
    private final long baseOffset;
    private int recordsLeft;

    /// @param batch one whole batch with its base offset filled in; not modified
    public StoredBatchReader(ByteBuffer batch) {
        header = BatchHeader.read(batch);
        baseOffset = batch.getLong(batch.position());
        recordsLeft = batch.getInt(batch.position() + BatchHeader.COUNT_AT);
        // Release 0.2.0 stored batches of any decompressed size.
        cursor = new RecordCursor(batch, BatchRules.MAX_DECOMPRESSED_RECORD_BYTES, Long.MAX_VALUE);
    }

    /// Moves to the next record.
    ///
    /// @return false after the last one
    public boolean next() {
        try {
            cursor.skip((int) cursor.remaining());
            if (recordsLeft > 0) {
                recordsLeft--;
                cursor.readHead();
                return true;
            }
            if (!cursor.isAtEnd()) {
                throw new InvalidRecordException("the batch has bytes after its last record");
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public long offset() {
        return baseOffset + cursor.offsetDelta();
    }

    /// The timestamp that a consumer sees.
    public long timestamp() {
        return (header.attributes() & BatchHeader.LOG_APPEND_TIME) == 0
                ? cursor.timestamp()
                : header.maxTimestampMs();
    }

    /// Bytes of the record that are not read yet.
    public int remaining() {
        return (int) cursor.remaining();
    }

    /// Reads the length of the next field, -1 for null, or the header count.
    public int readLength() {
        try {
            return cursor.readLength();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Reads the next field as a whole.
    public byte @Nullable [] readField() {
        return readPrefix(readLength(), Integer.MAX_VALUE);
    }

    /// Returns up to `maxBytes` of a field, and skips the rest of it.
    ///
    /// @param length the result of [#readLength]
    public byte @Nullable [] readPrefix(int length, int maxBytes) {
        if (length < 0) {
            return null;
        }
        try {
            byte[] prefix = new byte[Math.min(length, maxBytes)];
            cursor.read(prefix);
            cursor.skip(length - prefix.length);
            return prefix;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Copies the unread bytes of the record.
    public void copyRemaining(OutputStream out) throws IOException {
        cursor.copyBody(out);
    }

    @Override
    public void close() {
        try {
            cursor.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
