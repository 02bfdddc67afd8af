package io.mainstay.head.amqp10.wire;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.codec.DecodeException;
import org.apache.qpid.protonj2.codec.EncodingCodes;

/// Checks the structure of an encoded value without allocating, before protonj2 decodes it. protonj2 1.5 recurses without a limit on a descriptor that is itself described.
///
/// The high four bits of a format code tell the layout of its value:
/// ```
/// 4 to 9   0, 1, 2, 4, 8 or 16 bytes
/// a, b     size | bytes                          sizes and counts have one byte with a, c, e
/// c, d     size | count | values                 and four with b, d, f
/// e, f     size | count | constructor | values without constructors
/// ```
final class ValueScanner {

    private static final int MAX_DEPTH = 32;

    /// Bounds the cost of a map whose keys have the same hash code.
    private static final int MAX_ELEMENTS = 2048;

    private final ProtonBuffer buffer;
    private int position;

    /// Starts at the buffer's read offset, which it does not change.
    ValueScanner(ProtonBuffer buffer) {
        this.buffer = buffer;
        this.position = buffer.getReadOffset();
    }

    /// Returns the end position of the value.
    ///
    /// @param deep whether to check the elements of a list, map or array
    /// @throws RuntimeException if the value is malformed
    int scan(boolean deep) {
        skipContent(readConstructor(), 0, deep);
        return position;
    }

    /// Skips the descriptors, and returns the format code.
    private int readConstructor() {
        int code = readNumber(1);
        for (int depth = 0; code == EncodingCodes.DESCRIBED_TYPE_INDICATOR; depth++) {
            require(depth < MAX_DEPTH, "too many descriptors");
            int descriptor = readNumber(1);
            switch ((byte) descriptor) {
                case EncodingCodes.ULONG0,
                        EncodingCodes.SMALLULONG,
                        EncodingCodes.ULONG,
                        EncodingCodes.SYM8,
                        EncodingCodes.SYM32 ->
                        skipContent(descriptor, 0, false);
                default ->
                        throw new DecodeException("a descriptor is neither a symbol nor a ulong");
            }
            code = readNumber(1);
        }
        return code;
    }

    private void skipContent(int code, int depth, boolean deep) {
        int category = code >> 4;
        require(category >= 0x4, "unknown format code");
        int width = (category & 1) == 0 ? 1 : Integer.BYTES;
        int size = category < 0xa ? (1 << (category - 0x4)) >> 1 : readNumber(width);
        require(size >= 0 && size <= buffer.getWriteOffset() - position, "a value is truncated");
        int end = position + size;
        if (deep && category >= 0xc) {
            require(depth < MAX_DEPTH, "values are nested deeper than " + MAX_DEPTH + " levels");
            int count = readNumber(width);
            require(count >= 0 && count <= size, "a value has more elements than bytes");
            require(
                    count <= MAX_ELEMENTS,
                    "a list, map or array has more than " + MAX_ELEMENTS + " elements");
            boolean isArray = category >= 0xe;
            int shared = isArray ? readConstructor() : 0;
            for (int i = 0; i < count; i++) {
                skipContent(isArray ? shared : readConstructor(), depth + 1, true);
            }
            require(position == end, "the size of a value differs from that of its elements");
        }
        position = end;
    }

    private int readNumber(int width) {
        int number = width == 1 ? buffer.getByte(position) & 0xff : buffer.getInt(position);
        position += width;
        return number;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new DecodeException(problem);
        }
    }
}
