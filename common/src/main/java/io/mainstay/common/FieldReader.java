package io.mainstay.common;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/// Reads the output of [FieldWriter]. Lengths are validated against the remaining bytes. Malformed
/// input fails a [Check], because Mainstay wrote it.
public class FieldReader {

    /// Exposed to subclasses that read self-delimiting fields; see [#load].
    protected ByteBuffer buffer;

    /// The stream of which [#buffer] is the window, or null if the buffer holds all bytes.
    private final @Nullable StoredInput input;

    /// @param buffer read from its current position
    public FieldReader(ByteBuffer buffer) {
        this.buffer = buffer;
        this.input = null;
    }

    public FieldReader(StoredInput input) {
        this.buffer = input.window(0);
        this.input = input;
    }

    /// Makes the next `bytes` available in [#buffer], as far as they exist.
    protected final void load(int bytes) {
        if (input != null) {
            buffer = input.window(bytes);
        }
    }

    private long remaining() {
        return input == null ? buffer.remaining() : input.remaining();
    }

    public boolean hasMore() {
        return remaining() > 0;
    }

    public long number() {
        load(FieldWriter.MAX_VARINT_BYTES);
        long value = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            Check.that(buffer.hasRemaining(), "truncated varint");
            byte next = buffer.get();
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new Check.InvariantViolation("varint is longer than ten bytes");
    }

    /// Reads the number of elements that follow.
    ///
    /// @param minBytesEach the min encoded size of an element
    public int count(int minBytesEach) {
        long count = number();
        Check.that(
                count >= 0 && count <= Math.min(Integer.MAX_VALUE, remaining() / minBytesEach),
                "invalid count %d with %d bytes left",
                count,
                remaining());
        return (int) count;
    }

    /// Returns the next byte without consuming it.
    public byte peek() {
        load(1);
        Check.that(buffer.hasRemaining(), "truncated input: a field is missing");
        return buffer.get(buffer.position());
    }

    /// Reads a count and that many elements, as an immutable list.
    public <T> List<T> list(Supplier<T> element) {
        List<T> elements = new ArrayList<>();
        for (int left = count(1); left > 0; left--) {
            elements.add(element.get());
        }
        return List.copyOf(elements);
    }

    public long[] numbers() {
        long[] values = new long[count(1)];
        for (int i = 0; i < values.length; i++) {
            values[i] = number();
        }
        return values;
    }

    public UUID uuid() {
        return new UUID(number(), number());
    }

    public boolean flag() {
        load(1);
        Check.that(buffer.hasRemaining(), "truncated input: a flag is missing");
        byte value = buffer.get();
        Check.that(value == 0 || value == 1, "invalid flag value %d", value);
        return value == 1;
    }

    public String text() {
        if (!buffer.hasArray()) {
            return new String(bytes(), StandardCharsets.UTF_8);
        }
        int length = count(1);
        load(length);
        int from = buffer.arrayOffset() + buffer.position();
        buffer.position(buffer.position() + length);
        return length == 0 ? "" : new String(buffer.array(), from, length, StandardCharsets.UTF_8);
    }

    public byte[] bytes() {
        byte[] bytes = new byte[count(1)];
        load(bytes.length);
        buffer.get(bytes);
        return bytes;
    }

    /// Like [#bytes], but shares the bytes with the input if that is a buffer.
    public ByteBuffer slice() {
        return raw(count(1));
    }

    /// Returns the next bytes, which have no length prefix. Shares them like [#slice].
    public ByteBuffer raw(int length) {
        Check.that(
                length >= 0 && length <= remaining(),
                "invalid length %d with %d bytes left",
                length,
                remaining());
        load(length);
        ByteBuffer slice = buffer.slice(buffer.position(), length);
        buffer.position(buffer.position() + length);
        return input == null ? slice : ByteBuffer.allocate(length).put(slice).flip();
    }

    /// See [FieldWriter#textOrNull].
    public @Nullable String textOrNull() {
        byte[] bytes = bytesOrNull();
        return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
    }

    /// See [FieldWriter#bytesOrNull].
    public byte @Nullable [] bytesOrNull() {
        long length = number();
        if (length == 0) {
            return null;
        }
        Check.that(
                length > 0 && length - 1 <= Math.min(Integer.MAX_VALUE, remaining()),
                "invalid length %d with %d bytes left",
                length - 1,
                remaining());
        byte[] bytes = new byte[(int) length - 1];
        load(bytes.length);
        buffer.get(bytes);
        return bytes;
    }
}
