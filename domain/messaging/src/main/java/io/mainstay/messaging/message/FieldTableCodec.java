package io.mainstay.messaging.message;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Encodes and decodes AMQP 0-9-1 field tables and strings, with RabbitMQ's type codes.
///
/// ```
/// table:  bytes (4) | ( name: short string | type (1) | value ) ...
/// array:  bytes (4) | ( type (1) | value ) ...
/// ```
/// Big-endian. A declared length is checked against the remaining bytes before anything is
/// allocated. If a name occurs twice, the last value wins. A string that is not valid UTF-8 becomes
/// [FieldValue.Bytes].
public final class FieldTableCodec {

    /// The maximum nesting depth of tables and arrays; the outermost table is level 1.
    public static final int MAX_NESTING = 32;

    public static final int MAX_SHORT_STRING_BYTES = 255;

    private FieldTableCodec() {}

    /// Reads a length-prefixed table at the position of `source`.
    ///
    /// @throws FieldTableException if the table is malformed; the position of `source` is then
    ///     undefined
    public static FieldTable decode(ByteBuffer source) throws FieldTableException {
        return new FieldTableReader(Integer.MAX_VALUE).readTable(source, 1);
    }

    /// Skips a length-prefixed table and verifies that [#decode] could read it. Allocates nothing.
    public static void validate(ByteBuffer source) throws FieldTableException {
        FieldTableValidator.validateTable(source, 1);
    }

    /// Returns the encoded table with its length prefix.
    ///
    /// @throws IllegalArgumentException if a name is longer than 255 bytes, nesting is too deep, or
    ///     a value has no AMQP type
    public static byte[] encode(FieldTable table) {
        return FieldTableWriter.encode(table);
    }

    /// Writes the table with its length prefix; see [#encode(FieldTable)].
    public static void encode(FieldTable table, ByteBuffer target) {
        target.put(encode(table));
    }

    /// Reads a string with a one-byte length prefix. Invalid UTF-8 sequences are replaced.
    public static String decodeShortString(ByteBuffer source) throws FieldTableException {
        requireBytes(source, 1, "the length of a short string");
        int length = source.get() & 0xff;
        requireBytes(source, length, "a short string");
        return readString(source, length);
    }

    /// Writes a string with a one-byte length prefix.
    ///
    /// @throws IllegalArgumentException if it is longer than 255 bytes
    public static void encodeShortString(String text, ByteBuffer target) {
        byte[] bytes = shortStringBytes(text);
        target.put((byte) bytes.length).put(bytes);
    }

    /// Reads bytes with a four-byte length prefix.
    public static byte[] decodeLongString(ByteBuffer source) throws FieldTableException {
        byte[] bytes = new byte[readLength(source, "a long string")];
        source.get(bytes);
        return bytes;
    }

    static byte[] shortStringBytes(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_SHORT_STRING_BYTES) {
            throw new IllegalArgumentException(
                    "a short string has %s bytes, allowed: %s"
                            .formatted(bytes.length, MAX_SHORT_STRING_BYTES));
        }
        return bytes;
    }

    static String readString(ByteBuffer source, int length) {
        byte[] bytes = new byte[length];
        source.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /// Reads a length prefix and checks it against the remaining bytes.
    static int readLength(ByteBuffer source, String what) throws FieldTableException {
        requireBytes(source, Integer.BYTES, "the length of " + what);
        int length = source.getInt();
        if (length < 0 || length > source.remaining()) {
            throw new FieldTableException(
                    "%s declares %s bytes, but only %s remain"
                            .formatted(what, Integer.toUnsignedLong(length), source.remaining()));
        }
        return length;
    }

    static void requireBytes(ByteBuffer source, int bytes, String what) throws FieldTableException {
        if (source.remaining() < bytes) {
            throw new FieldTableException(
                    "%s needs %s bytes, but only %s remain"
                            .formatted(what, bytes, source.remaining()));
        }
    }

    static void checkNesting(int level) throws FieldTableException {
        if (level > MAX_NESTING) {
            throw new FieldTableException(
                    "tables and arrays are nested deeper than " + MAX_NESTING + " levels");
        }
    }

    static FieldTableException unknownType(byte type) {
        return new FieldTableException(
                "unknown field type 0x%02x (allowed: t b B s u I i l L f d D S x T F A V)"
                        .formatted(type & 0xff));
    }

    /// Writes a table as a field of a command, a snapshot or a peer frame.
    public static void write(FieldWriter out, FieldTable table) {
        out.raw(encode(table));
    }

    /// Reads the output of [#write]. Fails a check if it is malformed.
    public static FieldTable read(FieldReader in) {
        int length = in.raw(Integer.BYTES).getInt();
        ByteBuffer entries = in.raw(length);
        if (length == 0) {
            return FieldTable.EMPTY;
        }
        try {
            return decode(
                    ByteBuffer.allocate(Integer.BYTES + length).putInt(length).put(entries).flip());
        } catch (FieldTableException e) {
            throw new Check.InvariantViolation("Malformed field table: " + e.getMessage());
        }
    }
}
