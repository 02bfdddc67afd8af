package io.mainstay.head.dtm;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;

import io.vertx.core.buffer.Buffer;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The fields of a Protocol Buffers message, by field number. Fields that the caller does not read
/// are ignored.
final class ProtobufMessage {

    private final UnknownFieldSet fields;

    private ProtobufMessage(ByteString bytes) throws InvalidDtmRequestException {
        try {
            fields = UnknownFieldSet.parseFrom(bytes);
        } catch (InvalidProtocolBufferException malformed) {
            throw new InvalidDtmRequestException("The protobuf message is malformed");
        }
    }

    static ProtobufMessage read(ByteBuffer in) throws InvalidDtmRequestException {
        return new ProtobufMessage(ByteString.copyFrom(in));
    }

    /// Returns 0 if the field is absent.
    long number(int field) {
        List<Long> all = fields.getField(field).getVarintList();
        return all.isEmpty() ? 0 : all.getLast();
    }

    /// Returns an empty string if the field is absent.
    String string(int field) {
        return last(field).toStringUtf8();
    }

    /// Returns an empty message if the field is absent.
    ProtobufMessage message(int field) throws InvalidDtmRequestException {
        return new ProtobufMessage(last(field));
    }

    List<byte[]> repeatedBytes(int field) {
        return all(field).stream().map(ByteString::toByteArray).toList();
    }

    Map<String, String> stringMap(int field) throws InvalidDtmRequestException {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (ByteString each : all(field)) {
            ProtobufMessage pair = new ProtobufMessage(each);
            pairs.put(pair.string(1), pair.string(2));
        }
        return pairs;
    }

    private List<ByteString> all(int field) {
        return fields.getField(field).getLengthDelimitedList();
    }

    private ByteString last(int field) {
        return all(field).isEmpty() ? ByteString.EMPTY : all(field).getLast();
    }

    /// Writes a message. Omits empty fields, because an absent field reads as empty.
    static final class Writer {
        private final UnknownFieldSet.Builder out = UnknownFieldSet.newBuilder();

        private Writer() {}

        static Writer message() {
            return new Writer();
        }

        Writer bytes(int field, byte[] value) {
            if (value.length > 0) {
                out.mergeLengthDelimitedField(field, ByteString.copyFrom(value));
            }
            return this;
        }

        Writer string(int field, String value) {
            return bytes(field, value.getBytes(StandardCharsets.UTF_8));
        }

        Buffer buffer() {
            return Buffer.buffer(out.build().toByteArray());
        }
    }
}
