package io.mainstay.head.dtm;

import io.vertx.core.buffer.Buffer;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The fields of a Protocol Buffers message, by field number. Fields that the caller does not read
/// are ignored.
///
/// ```
/// field number × 8 + wire type | value
/// wire type 0: varint, 1: 8 bytes, 2: length-prefixed bytes, 5: 4 bytes
/// ```
final class ProtobufMessage {

    private static final int WIRE_VARINT = 0;
    private static final int WIRE_FIXED64 = 1;
    private static final int WIRE_BYTES = 2;
    private static final int WIRE_FIXED32 = 5;

    private final Map<Integer, List<ByteBuffer>> bytes = new TreeMap<>();
    private final Map<Integer, Long> numbers = new TreeMap<>();

    private ProtobufMessage() {}

    /// @throws InvalidDtmRequestException if the message is malformed
    static ProtobufMessage read(ByteBuffer in) throws InvalidDtmRequestException {
        ProtobufMessage fields = new ProtobufMessage();
        try {
            while (in.hasRemaining()) {
                long key = varint(in);
                int field = (int) (key >>> 3);
                switch ((int) (key & 7)) {
                    case WIRE_VARINT -> fields.numbers.put(field, varint(in));
                    case WIRE_BYTES -> {
                        long length = varint(in);
                        if (length < 0 || length > in.remaining()) {
                            throw new InvalidDtmRequestException(
                                    "The protobuf message is truncated");
                        }
                        fields.bytes
                                .computeIfAbsent(field, _ -> new ArrayList<>())
                                .add(in.slice(in.position(), (int) length));
                        in.position(in.position() + (int) length);
                    }
                    case WIRE_FIXED64 -> in.getLong();
                    case WIRE_FIXED32 -> in.getInt();
                    default ->
                            throw new InvalidDtmRequestException(
                                    "The protobuf message has an unsupported wire type");
                }
            }
        } catch (BufferUnderflowException truncated) {
            throw new InvalidDtmRequestException("The protobuf message is truncated");
        }
        return fields;
    }

    private static long varint(ByteBuffer in) throws InvalidDtmRequestException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.get();
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new InvalidDtmRequestException("The protobuf message has an invalid varint");
    }

    /// Returns 0 if the field is absent.
    long number(int field) {
        return numbers.getOrDefault(field, 0L);
    }

    /// Returns an empty string if the field is absent.
    String string(int field) {
        List<ByteBuffer> all = bytes.getOrDefault(field, List.of());
        return all.isEmpty() ? "" : new String(array(all.getLast()), StandardCharsets.UTF_8);
    }

    /// Returns an empty message if the field is absent.
    ProtobufMessage message(int field) throws InvalidDtmRequestException {
        List<ByteBuffer> all = bytes.getOrDefault(field, List.of());
        return all.isEmpty() ? new ProtobufMessage() : read(all.getLast().duplicate());
    }

    List<byte[]> repeatedBytes(int field) {
        return bytes.getOrDefault(field, List.of()).stream().map(ProtobufMessage::array).toList();
    }

    Map<String, String> stringMap(int field) throws InvalidDtmRequestException {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (ByteBuffer each : bytes.getOrDefault(field, List.of())) {
            ProtobufMessage pair = read(each.duplicate());
            pairs.put(pair.string(1), pair.string(2));
        }
        return pairs;
    }

    private static byte[] array(ByteBuffer buffer) {
        byte[] array = new byte[buffer.remaining()];
        buffer.duplicate().get(array);
        return array;
    }

    /// Writes a message. Omits empty fields, because an absent field reads as empty.
    static final class Writer {
        private final Buffer out = Buffer.buffer();

        private Writer() {}

        static Writer message() {
            return new Writer();
        }

        Writer bytes(int field, byte[] value) {
            if (value.length > 0) {
                varint(((long) field << 3) | WIRE_BYTES);
                varint(value.length);
                out.appendBytes(value);
            }
            return this;
        }

        Writer string(int field, String value) {
            return bytes(field, value.getBytes(StandardCharsets.UTF_8));
        }

        private void varint(long value) {
            long remaining = value;
            while (remaining > 0x7F) {
                out.appendByte((byte) ((remaining & 0x7F) | 0x80));
                remaining >>>= 7;
            }
            out.appendByte((byte) remaining);
        }

        Buffer buffer() {
            return out;
        }
    }
}
