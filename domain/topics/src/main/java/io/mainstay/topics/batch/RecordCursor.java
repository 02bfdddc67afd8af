package io.mainstay.topics.batch;

import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.rules.BatchRules;

import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// Walks the records of one batch without allocating per record.
///
/// ```
/// length | attributes | timestampDelta | offsetDelta | key | value | header count | headers
/// \------------------- head -----------------------/ \--------------- body ---------------/
/// ```
/// For each record call [#readHead], then [#skipBody] or [#copyBody]. Records are read through a
/// small window that is reused. Malformed records cause an
/// [InvalidRecordException], malformed compressed data any exception of the codec. Not thread-safe.
public final class RecordCursor implements Closeable {

    private static final int WINDOW_BYTES = 16 << 10;

    /// A per-thread pool of windows and codec buffers, in a few fixed sizes.
    private static final ThreadLocal<BufferSupplier> BUFFERS =
            ThreadLocal.withInitial(BufferSupplier::create);

    private final ByteBuffer pooled;

    /// Uncompressed batches are copied here too: single bytes of a direct buffer are slower to
    /// read.
    private final byte[] window;

    private final ByteBuffer records;
    private final @Nullable InputStream decompressed;
    private final int maxRecordBytes;
    private final long maxBatchBytes;
    private final long baseTimestamp;

    /// Indexes in the window.
    private int at;

    private int limit;

    /// The total bytes of all earlier windows.
    private long windowStart;

    private long recordEnd;
    private byte attributes;
    private long timestampDelta;
    private int offsetDelta;

    /// @param batch from its position to its limit; not modified
    /// @param maxRecordBytes the limit for one record of a compressed batch
    public RecordCursor(ByteBuffer batch, int maxRecordBytes) {
        this(batch, maxRecordBytes, BatchRules.MAX_DECOMPRESSED_BATCH_BYTES);
    }

    /// @param maxBatchBytes the limit for all records of a compressed batch
    RecordCursor(ByteBuffer batch, int maxRecordBytes, long maxBatchBytes) {
        this.maxBatchBytes = maxBatchBytes;
        baseTimestamp = batch.getLong(batch.position() + BatchHeader.BASE_TIMESTAMP_AT);
        int codec = BatchHeader.codec(batch);
        records =
                batch.slice(
                        batch.position() + BatchHeader.BYTES,
                        batch.remaining() - BatchHeader.BYTES);
        this.maxRecordBytes =
                codec == BatchHeader.UNCOMPRESSED ? Integer.MAX_VALUE : maxRecordBytes;
        decompressed = codec == BatchHeader.UNCOMPRESSED ? null : decompress(records, codec);
        pooled = BUFFERS.get().get(WINDOW_BYTES);
        window = pooled.array();
    }

    private static InputStream decompress(ByteBuffer records, int codec) {
        CompressionType type = CompressionType.forId(codec);
        if (type == CompressionType.SNAPPY) {
            SnappyLengthValidator.check(records);
        }
        return Compression.of(type)
                .build()
                .wrapForInput(records, (byte) BatchHeader.MAGIC, BUFFERS.get());
    }

    /// Reads the next record up to its key.
    public void readHead() throws IOException {
        int length = readVarint();
        if (length < 0 || length > maxRecordBytes) {
            throw new InvalidRecordException(
                    "a record has %d bytes (allowed: 0 to %d)".formatted(length, maxRecordBytes));
        }
        recordEnd = windowStart + at + length;
        if (decompressed == null && recordEnd > records.limit()) {
            throw new InvalidRecordException("the batch ends before its last record");
        }
        attributes = readByte();
        timestampDelta = readVarlong();
        offsetDelta = readVarint();
    }

    /// The timestamp that the producer gave the record.
    public long timestamp() {
        return baseTimestamp + timestampDelta;
    }

    public int offsetDelta() {
        return offsetDelta;
    }

    byte attributes() {
        return attributes;
    }

    long timestampDelta() {
        return timestampDelta;
    }

    /// Bytes of the record that are not read yet.
    long remaining() {
        return recordEnd - (windowStart + at);
    }

    /// Skips the rest of the record, and checks that its fields fill it exactly.
    ///
    /// @return whether the record has a key
    public boolean skipBody() throws IOException {
        boolean hasKey = skipField();
        skipField();
        int headers = readVarint();
        if (headers < 0) {
            throw new InvalidRecordException("a record has a negative number of headers");
        }
        for (int i = 0; i < headers; i++) {
            if (!skipField()) {
                throw new InvalidRecordException("a record has a header without a key");
            }
            skipField();
        }
        if (remaining() != 0) {
            throw lengthMismatch();
        }
        return hasKey;
    }

    /// Copies the rest of the record to `out`, one window at a time.
    void copyBody(OutputStream out) throws IOException {
        while (remaining() > 0) {
            if (at == limit) {
                refill();
            }
            int bytes = (int) Math.min(remaining(), limit - at);
            out.write(window, at, bytes);
            at += bytes;
        }
    }

    /// Whether the batch has no more bytes. Reaching the end also verifies the codec's trailer.
    boolean isAtEnd() throws IOException {
        return at == limit && !tryRefill();
    }

    /// @return false if the field is null
    private boolean skipField() throws IOException {
        int length = readLength();
        skip(Math.max(length, 0));
        return length >= 0;
    }

    /// Reads the length of a field, which is within the record; -1 if the field is null.
    int readLength() throws IOException {
        int length = readVarint();
        if (Math.max(length, 0) > remaining()) {
            throw lengthMismatch();
        }
        return Math.max(length, -1);
    }

    void skip(int bytes) throws IOException {
        if (bytes < 0) {
            throw lengthMismatch();
        }
        int left = bytes;
        while (left > limit - at) {
            left -= limit - at;
            refill();
        }
        at += left;
    }

    /// Fills `target` with the next bytes.
    void read(byte[] target) throws IOException {
        for (int filled = 0; filled < target.length; ) {
            if (at == limit) {
                refill();
            }
            int bytes = Math.min(target.length - filled, limit - at);
            System.arraycopy(window, at, target, filled, bytes);
            at += bytes;
            filled += bytes;
        }
    }

    private static InvalidRecordException lengthMismatch() {
        return new InvalidRecordException("the fields of a record do not match its length");
    }

    private byte readByte() throws IOException {
        if (at == limit) {
            refill();
        }
        return window[at++];
    }

    private int readVarint() throws IOException {
        int next = readByte();
        int raw = next & 0x7F;
        for (int shift = 7; next < 0; shift += 7) {
            if (shift >= Integer.SIZE) {
                throw new InvalidRecordException("a varint has more than 5 bytes");
            }
            next = readByte();
            raw |= (next & 0x7F) << shift;
        }
        return (raw >>> 1) ^ -(raw & 1);
    }

    private long readVarlong() throws IOException {
        int next = readByte();
        long raw = next & 0x7F;
        for (int shift = 7; next < 0; shift += 7) {
            if (shift >= Long.SIZE) {
                throw new InvalidRecordException("a varlong has more than 10 bytes");
            }
            next = readByte();
            raw |= (next & 0x7FL) << shift;
        }
        return (raw >>> 1) ^ -(raw & 1);
    }

    private void refill() throws IOException {
        if (!tryRefill()) {
            throw new InvalidRecordException("the batch ends before its last record");
        }
    }

    /// Replaces the window's content, whether it was read or not.
    private boolean tryRefill() throws IOException {
        windowStart += limit;
        at = 0;
        if (decompressed == null) {
            limit = Math.min(WINDOW_BYTES, records.remaining());
            records.get(window, 0, limit);
            return limit > 0;
        }
        limit = decompressed.readNBytes(window, 0, WINDOW_BYTES);
        if (windowStart + limit > maxBatchBytes) {
            throw new InvalidRecordException(
                    "the batch decompresses to more than %d bytes".formatted(maxBatchBytes));
        }
        return limit > 0;
    }

    @Override
    public void close() throws IOException {
        BUFFERS.get().release(pooled);
        if (decompressed != null) {
            decompressed.close();
        }
    }
}
