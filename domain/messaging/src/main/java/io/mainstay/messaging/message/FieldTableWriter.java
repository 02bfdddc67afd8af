package io.mainstay.messaging.message;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// Encodes a [FieldTable].
final class FieldTableWriter {

    private ByteBuffer target = ByteBuffer.allocate(256);

    private FieldTableWriter() {}

    static byte[] encode(FieldTable table) {
        FieldTableWriter writer = new FieldTableWriter();
        writer.writeTable(table, 1);
        return Arrays.copyOf(writer.target.array(), writer.target.position());
    }

    static byte[] encode(List<Object> array) {
        FieldTableWriter writer = new FieldTableWriter();
        writer.writeArray(array, 1);
        return Arrays.copyOf(writer.target.array(), writer.target.position());
    }

    private void writeTable(FieldTable table, int level) {
        int start = beginContainer(level);
        for (Map.Entry<String, Object> entry : table.values().entrySet()) {
            byte[] name = FieldTableCodec.shortStringBytes(entry.getKey());
            writeOctet(name.length);
            writeBytes(name);
            writeValue(entry.getValue(), level);
        }
        endContainer(start);
    }

    private void writeArray(List<?> values, int level) {
        int start = beginContainer(level);
        for (Object value : values) {
            writeValue(value, level);
        }
        endContainer(start);
    }

    private void writeValue(Object value, int level) {
        switch (value) {
            case Boolean it -> writeType('t').writeOctet(it ? 1 : 0);
            case Byte it -> writeType('b').writeOctet(it);
            case FieldValue.UnsignedByte(int it) -> writeType('B').writeOctet(it);
            case Short it -> writeType('s').writeInt16(it);
            case FieldValue.UnsignedShort(int it) -> writeType('u').writeInt16(it);
            case Integer it -> writeType('I').writeInt32(it);
            case FieldValue.UnsignedInt(long it) -> writeType('i').writeInt32((int) it);
            case Long it -> writeType('l').writeInt64(it);
            case Float it -> writeType('f').writeInt32(Float.floatToRawIntBits(it));
            case Double it -> writeType('d').writeInt64(Double.doubleToRawLongBits(it));
            case BigDecimal it -> writeDecimal(it);
            case String it -> writeType('S').writeLongString(it.getBytes(StandardCharsets.UTF_8));
            case FieldValue.Bytes(byte[] it) -> writeType('x').writeLongString(it);
            case FieldValue.Timestamp(long it) -> writeType('T').writeInt64(it);
            case FieldTable it -> writeType('F').writeTable(it, level + 1);
            case List<?> it -> writeType('A').writeArray(it, level + 1);
            case FieldValue.Void _ -> writeType('V');
            default ->
                    throw new IllegalArgumentException(
                            "a field table cannot hold a " + value.getClass().getName());
        }
    }

    private void writeDecimal(BigDecimal value) {
        BigInteger unscaled = value.unscaledValue();
        if (value.scale() < 0 || value.scale() > 255 || unscaled.bitLength() > 31) {
            throw new IllegalArgumentException(
                    "a field table decimal must fit in 32 bits and have a scale of 0 to 255; this one has scale "
                            + value.scale());
        }
        writeType('D').writeOctet(value.scale());
        writeInt32(unscaled.intValue());
    }

    private int beginContainer(int level) {
        if (level > FieldTableCodec.MAX_NESTING) {
            throw new IllegalArgumentException(
                    "tables and arrays are nested deeper than "
                            + FieldTableCodec.MAX_NESTING
                            + " levels");
        }
        writeInt32(0);
        return target.position();
    }

    private void endContainer(int start) {
        target.putInt(start - Integer.BYTES, target.position() - start);
    }

    private FieldTableWriter writeType(char type) {
        writeOctet(type);
        return this;
    }

    private void writeOctet(int value) {
        ensureCapacity(1).put((byte) value);
    }

    private void writeInt16(int value) {
        ensureCapacity(2).putShort((short) value);
    }

    private void writeInt32(int value) {
        ensureCapacity(4).putInt(value);
    }

    private void writeInt64(long value) {
        ensureCapacity(8).putLong(value);
    }

    private void writeLongString(byte[] value) {
        writeInt32(value.length);
        writeBytes(value);
    }

    private void writeBytes(byte[] value) {
        ensureCapacity(value.length).put(value);
    }

    private ByteBuffer ensureCapacity(int bytes) {
        if (target.remaining() < bytes) {
            int capacity = Math.max(target.capacity() * 2, target.position() + bytes);
            target = ByteBuffer.allocate(capacity).put(target.flip());
        }
        return target;
    }
}
