package io.mainstay.head.openwire.wire;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.message.StructuredBody;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Converts between OpenWire's typed values, which fill properties and map and stream bodies, and
/// those of a [FieldTable]. Malformed input throws [IllegalArgumentException] or
/// [IndexOutOfBoundsException].
public final class OpenWireValues {

    private static final int NULL = 0;
    private static final int BOOLEAN = 1;
    private static final int BYTE = 2;
    private static final int CHAR = 3;
    private static final int SHORT = 4;
    private static final int INTEGER = 5;
    private static final int LONG = 6;
    private static final int DOUBLE = 7;
    private static final int FLOAT = 8;
    private static final int STRING = 9;
    private static final int BYTES = 10;
    private static final int MAP = 11;
    private static final int LIST = 12;
    private static final int BIG_STRING = 13;

    /// Clients read the length of a [#STRING] as a signed short.
    private static final int MAX_STRING_BYTES = Short.MAX_VALUE;

    private final ByteBuf in;
    private int valueCount;

    private OpenWireValues(byte[] bytes) {
        this.in = Unpooled.wrappedBuffer(bytes);
    }

    /// Returns a mutable map.
    public static Map<String, Object> decodeMap(byte @Nullable [] bytes) {
        return bytes == null || bytes.length == 0
                ? new LinkedHashMap<>()
                : new OpenWireValues(bytes).readMap(1);
    }

    static List<Object> decodeStream(byte[] bytes) {
        OpenWireValues reader = new OpenWireValues(bytes);
        List<Object> values = new ArrayList<>();
        while (reader.in.isReadable()) {
            values.add(reader.read(1));
        }
        return values;
    }

    /// Allocates only if the bytes are there.
    static byte[] readBytes(ByteBuf in, int length) {
        if (length < 0 || length > in.readableBytes()) {
            throw new IllegalArgumentException(
                    "a field declares %d bytes, but %d remain"
                            .formatted(length, in.readableBytes()));
        }
        byte[] bytes = new byte[length];
        in.readBytes(bytes);
        return bytes;
    }

    private Map<String, Object> readMap(int level) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            valueCount++;
            map.put(ModifiedUtf8.readShort(in), read(level));
        }
        return map;
    }

    private List<Object> readList(int level) {
        List<Object> list = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            list.add(read(level));
        }
        return list;
    }

    private Object read(int level) {
        if (++valueCount > StructuredBody.MAX_VALUES || level > FieldTableCodec.MAX_NESTING) {
            throw new IllegalArgumentException(
                    "more than %d names and values, or more than %d levels of them"
                            .formatted(StructuredBody.MAX_VALUES, FieldTableCodec.MAX_NESTING));
        }
        int type = in.readByte();
        return switch (type) {
            case NULL -> FieldValue.Void.VOID;
            case BOOLEAN -> in.readBoolean();
            case BYTE -> in.readByte();
            case CHAR -> new FieldValue.UnsignedShort(in.readUnsignedShort());
            case SHORT -> in.readShort();
            case INTEGER -> in.readInt();
            case LONG -> in.readLong();
            case DOUBLE -> in.readDouble();
            case FLOAT -> in.readFloat();
            case STRING -> ModifiedUtf8.readShort(in);
            case BIG_STRING -> ModifiedUtf8.decode(readBytes(in, in.readInt()));
            case BYTES -> new FieldValue.Bytes(readBytes(in, in.readInt()));
            case MAP -> new FieldTable(readMap(level + 1));
            case LIST -> readList(level + 1);
            default -> throw new IllegalArgumentException("unknown value type " + type);
        };
    }

    public static byte[] encodeMap(Map<String, Object> map) {
        return ByteBufUtil.getBytes(writeMap(Unpooled.buffer(), map));
    }

    static byte[] encodeStream(List<Object> values) {
        return ByteBufUtil.getBytes(writeAll(Unpooled.buffer(), values));
    }

    private static ByteBuf writeMap(ByteBuf out, Map<String, Object> map) {
        out.writeInt(map.size());
        map.forEach(
                (name, value) -> {
                    ModifiedUtf8.writeShort(out, name);
                    write(out, value);
                });
        return out;
    }

    private static ByteBuf writeAll(ByteBuf out, List<?> values) {
        values.forEach(value -> write(out, value));
        return out;
    }

    private static void write(ByteBuf out, Object value) {
        switch (value) {
            case String it -> writeString(out, ModifiedUtf8.encode(it));
            case Boolean it -> out.writeByte(BOOLEAN).writeBoolean(it);
            case Byte it -> out.writeByte(BYTE).writeByte(it);
            case Short it -> out.writeByte(SHORT).writeShort(it);
            case Integer it -> out.writeByte(INTEGER).writeInt(it);
            case Long it -> out.writeByte(LONG).writeLong(it);
            case Float it -> out.writeByte(FLOAT).writeFloat(it);
            case Double it -> out.writeByte(DOUBLE).writeDouble(it);
            case FieldValue.UnsignedByte(int it) -> out.writeByte(SHORT).writeShort(it);
            case FieldValue.UnsignedShort(int it) -> out.writeByte(CHAR).writeShort(it);
            case FieldValue.UnsignedInt(long it) -> write(out, it);
            case FieldValue.Timestamp(long seconds) -> write(out, seconds * 1000);
            case FieldValue.Bytes(byte[] it) ->
                    out.writeByte(BYTES).writeInt(it.length).writeBytes(it);
            case FieldValue.Void _ -> out.writeByte(NULL);
            case FieldTable it -> writeMap(out.writeByte(MAP), it.values());
            case List<?> it -> writeAll(out.writeByte(LIST).writeInt(it.size()), it);
            default -> write(out, value.toString());
        }
    }

    private static void writeString(ByteBuf out, byte[] bytes) {
        if (bytes.length <= MAX_STRING_BYTES) {
            out.writeByte(STRING).writeShort(bytes.length);
        } else {
            out.writeByte(BIG_STRING).writeInt(bytes.length);
        }
        out.writeBytes(bytes);
    }
}
