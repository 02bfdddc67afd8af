package io.mainstay.head.seata;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Reads and writes the fields of a message body: numbers, and strings with a length prefix of two
/// or four bytes.
final class SeataFields {

    private SeataFields() {}

    /// @throws IllegalArgumentException if the length prefix exceeds the remaining bytes
    static String string(ByteBuffer in) {
        return string(in, in.getShort());
    }

    /// Reads a string with a four-byte length prefix.
    static String longString(ByteBuffer in) {
        return string(in, in.getInt());
    }

    private static String string(ByteBuffer in, int length) {
        if (length <= 0) {
            return "";
        }
        if (length > in.remaining()) {
            throw new IllegalArgumentException(
                    "string length %d exceeds the %d remaining bytes"
                            .formatted(length, in.remaining()));
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /// Writes a body.
    static final class Writer {
        private byte[] out = new byte[64];
        private int length;

        /// @param type the message type code
        Writer(int type) {
            number(type, Short.BYTES);
        }

        Writer number(long value, int bytes) {
            ensureCapacity(bytes);
            for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) {
                out[length++] = (byte) (value >>> shift);
            }
            return this;
        }

        Writer string(String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            int count = Math.min(bytes.length, Short.MAX_VALUE);
            return number(count, Short.BYTES).bytes(bytes, count);
        }

        Writer longString(String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            return number(bytes.length, Integer.BYTES).bytes(bytes);
        }

        Writer bytes(byte[] bytes) {
            return bytes(bytes, bytes.length);
        }

        private Writer bytes(byte[] bytes, int count) {
            ensureCapacity(count);
            System.arraycopy(bytes, 0, out, length, count);
            length += count;
            return this;
        }

        private void ensureCapacity(int bytes) {
            if (length + bytes > out.length) {
                out = Arrays.copyOf(out, 2 * (length + bytes));
            }
        }

        byte[] toByteArray() {
            return Arrays.copyOf(out, length);
        }
    }
}
