package io.mainstay.common;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Writes the fields of commands and snapshots, for [FieldReader]: integers as LEB128 (unsigned, 1 to 10 bytes; a negative one takes ten), text as length and UTF-8,
/// bytes as length and bytes. A domain with fields of its own writes them in a subclass.
public class FieldWriter {

    private static final int MAX_VARINT_BYTES = 10;

    private ByteBuffer buffer;

    /// @param expectedBytes what is right spares copies
    public FieldWriter(int expectedBytes) {
        buffer = ByteBuffer.allocate(Math.max(MAX_VARINT_BYTES, expectedBytes));
    }

    public FieldWriter number(long value) {
        ensureCapacity(MAX_VARINT_BYTES);
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            buffer.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        buffer.put((byte) rest);
        return this;
    }

    public FieldWriter flag(boolean value) {
        ensureCapacity(1);
        buffer.put((byte) (value ? 1 : 0));
        return this;
    }

    public FieldWriter text(String value) {
        return value.isEmpty() ? number(0) : bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    public FieldWriter bytes(byte[] value) {
        number(value.length);
        return raw(value);
    }

    /// Bytes that may be absent: the length is written one higher.
    public FieldWriter bytesOrNull(byte @Nullable [] value) {
        return value == null ? number(0) : presentBytes(value, 0, value.length);
    }

    /// As [#bytesOrNull], of a part of an array.
    ///
    /// @param from index of the first byte
    public FieldWriter presentBytes(byte[] value, int from, int length) {
        number(length + 1L);
        ensureCapacity(length);
        buffer.put(value, from, length);
        return this;
    }

    /// Bytes that tell their own end.
    protected final FieldWriter raw(byte[] value) {
        ensureCapacity(value.length);
        buffer.put(value);
        return this;
    }

    /// Bytes since the beginning or the last [#take].
    public int bytesWritten() {
        return buffer.position();
    }

    /// What was written, and starts anew.
    public ByteBuffer take() {
        ByteBuffer written = buffer.flip();
        buffer = ByteBuffer.allocate(written.capacity());
        return written;
    }

    /// What was written; the writer is done.
    public ByteBuffer finish() {
        return buffer.flip();
    }

    private void ensureCapacity(int bytes) {
        if (buffer.remaining() < bytes) {
            int capacity = Math.max(buffer.capacity() * 2, buffer.position() + bytes);
            buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
        }
    }
}
