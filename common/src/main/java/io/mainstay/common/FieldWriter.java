package io.mainstay.common;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// Writes the fields of commands and snapshots, for [FieldReader].
///
/// Integers are unsigned LEB128 varints of 1 to 10 bytes; a negative one takes ten. Strings (in
/// UTF-8) and byte arrays are prefixed with their length. A domain writes its own field types in a
/// subclass.
public class FieldWriter {

    /// An initial capacity that fits most commands and requests.
    public static final int TYPICAL_BYTES = 256;

    static final int MAX_VARINT_BYTES = 10;

    private ByteBuffer buffer;

    /// @param expectedBytes the initial capacity; a good estimate avoids copying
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

    /// Writes the number of elements that follow.
    public FieldWriter count(int elements) {
        return number(elements);
    }

    public FieldWriter numbers(long[] values) {
        count(values.length);
        for (long value : values) {
            number(value);
        }
        return this;
    }

    public FieldWriter uuid(UUID value) {
        return number(value.getMostSignificantBits()).number(value.getLeastSignificantBits());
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

    /// Writes the remaining bytes of a buffer in the format of [#bytes]. Its position is unchanged.
    public FieldWriter slice(ByteBuffer value) {
        number(value.remaining());
        return raw(value.duplicate());
    }

    /// Writes a nullable string in the format of [#bytesOrNull].
    public FieldWriter textOrNull(@Nullable String value) {
        return bytesOrNull(value == null ? null : value.getBytes(StandardCharsets.UTF_8));
    }

    /// Writes a nullable byte array: 0 for null, otherwise the length plus one and the bytes.
    public FieldWriter bytesOrNull(byte @Nullable [] value) {
        return value == null ? number(0) : presentBytes(value, 0, value.length);
    }

    /// Writes a range of an array in the format of [#bytesOrNull].
    ///
    /// @param from the index of the first byte
    public FieldWriter presentBytes(byte[] value, int from, int length) {
        number(length + 1L);
        ensureCapacity(length);
        buffer.put(value, from, length);
        return this;
    }

    /// Writes self-delimiting bytes, without a length prefix.
    public final FieldWriter raw(byte[] value) {
        ensureCapacity(value.length);
        buffer.put(value);
        return this;
    }

    /// Appends the remaining bytes of a buffer, without a length.
    public final FieldWriter raw(ByteBuffer value) {
        ensureCapacity(value.remaining());
        buffer.put(value);
        return this;
    }

    /// Returns the bytes written since creation or the last [#take].
    public int bytesWritten() {
        return buffer.position();
    }

    /// Returns the written bytes and continues with an empty buffer.
    public ByteBuffer take() {
        ByteBuffer written = buffer.flip();
        buffer = ByteBuffer.allocate(written.capacity());
        return written;
    }

    /// Returns the written bytes. The writer must not be used afterwards.
    public ByteBuffer finish() {
        return buffer.flip();
    }

    /// Returns the map, or a copy if it is not sorted by its keys' natural order.
    public static <K, V> Map<K, V> inKeyOrder(Map<K, V> map) {
        return map.size() < 2
                        || (map instanceof SortedMap<K, V> sorted && sorted.comparator() == null)
                ? map
                : new TreeMap<>(map);
    }

    private void ensureCapacity(int bytes) {
        if (buffer.remaining() < bytes) {
            // Leaves room for the small fields after a large one, which would double the buffer.
            int capacity =
                    Math.max(buffer.capacity() * 2, buffer.position() + bytes + TYPICAL_BYTES);
            buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
        }
    }
}
