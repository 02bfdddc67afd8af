package io.mainstay.messaging.message;

import static io.mainstay.messaging.message.FieldTableCodec.checkNesting;
import static io.mainstay.messaging.message.FieldTableCodec.readLength;
import static io.mainstay.messaging.message.FieldTableCodec.requireBytes;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Decodes a [FieldTable].
final class FieldTableReader {

    private final int maxValues;
    private int valueCount;

    FieldTableReader(int maxValues) {
        this.maxValues = maxValues;
    }

    FieldTable readTable(ByteBuffer source, int level) throws FieldTableException {
        checkNesting(level);
        ByteBuffer inner = readSlice(source, "a field table");
        if (!inner.hasRemaining()) {
            return FieldTable.EMPTY;
        }
        Map<String, Object> values = new LinkedHashMap<>();
        while (inner.hasRemaining()) {
            String name = FieldTableCodec.decodeShortString(inner);
            values.put(name, readValue(inner, level));
        }
        return new FieldTable(values);
    }

    List<Object> readArray(ByteBuffer source, int level) throws FieldTableException {
        checkNesting(level);
        ByteBuffer inner = readSlice(source, "an array");
        List<Object> values = new ArrayList<>();
        while (inner.hasRemaining()) {
            values.add(readValue(inner, level));
        }
        return List.copyOf(values);
    }

    private Object readValue(ByteBuffer source, int level) throws FieldTableException {
        if (++valueCount > maxValues) {
            throw new FieldTableException("more than " + maxValues + " values");
        }
        requireBytes(source, 1, "a field type");
        byte type = source.get();
        return switch (type) {
            case 't' -> requireValueBytes(source, 1).get() != 0;
            case 'b' -> requireValueBytes(source, 1).get();
            case 'B' -> new FieldValue.UnsignedByte(requireValueBytes(source, 1).get() & 0xff);
            case 's' -> requireValueBytes(source, 2).getShort();
            case 'u' ->
                    new FieldValue.UnsignedShort(requireValueBytes(source, 2).getShort() & 0xffff);
            case 'I' -> requireValueBytes(source, 4).getInt();
            case 'i' ->
                    new FieldValue.UnsignedInt(
                            Integer.toUnsignedLong(requireValueBytes(source, 4).getInt()));
            case 'l', 'L' -> requireValueBytes(source, 8).getLong();
            case 'f' -> requireValueBytes(source, 4).getFloat();
            case 'd' -> requireValueBytes(source, 8).getDouble();
            case 'D' -> readDecimal(source);
            case 'S' -> toStringOrBytes(FieldTableCodec.decodeLongString(source));
            case 'x' -> new FieldValue.Bytes(FieldTableCodec.decodeLongString(source));
            case 'T' -> new FieldValue.Timestamp(requireValueBytes(source, 8).getLong());
            case 'F' -> readTable(source, level + 1);
            case 'A' -> readArray(source, level + 1);
            case 'V' -> FieldValue.Void.VOID;
            default -> throw FieldTableCodec.unknownType(type);
        };
    }

    private static BigDecimal readDecimal(ByteBuffer source) throws FieldTableException {
        int scale = requireValueBytes(source, 5).get() & 0xff;
        return new BigDecimal(BigInteger.valueOf(source.getInt()), scale);
    }

    private static Object toStringOrBytes(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException notUtf8) {
            // Clients put binary data into long strings, and it must be delivered unchanged.
            return new FieldValue.Bytes(bytes);
        }
    }

    private static ByteBuffer requireValueBytes(ByteBuffer source, int bytes)
            throws FieldTableException {
        requireBytes(source, bytes, "a field value");
        return source;
    }

    private static ByteBuffer readSlice(ByteBuffer source, String what) throws FieldTableException {
        int length = readLength(source, what);
        ByteBuffer slice = source.slice(source.position(), length);
        source.position(source.position() + length);
        return slice;
    }
}
