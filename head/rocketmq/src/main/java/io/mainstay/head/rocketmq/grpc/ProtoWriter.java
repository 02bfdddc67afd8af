package io.mainstay.head.rocketmq.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;

import org.jspecify.annotations.Nullable;

/// Builds a protobuf message. Writing a field again adds an element to it.
final class ProtoWriter {
    private static final long END_OF_9999_MS = 253_402_300_799_999L;

    private final UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();

    ProtoWriter number(int field, long value) {
        fields.mergeField(field, UnknownFieldSet.Field.newBuilder().addVarint(value).build());
        return this;
    }

    ProtoWriter float32(int field, float value) {
        fields.mergeField(
                field,
                UnknownFieldSet.Field.newBuilder().addFixed32(Float.floatToIntBits(value)).build());
        return this;
    }

    /// @param value `null` leaves the field out
    ProtoWriter string(int field, @Nullable String value) {
        return value == null ? this : delimited(field, ByteString.copyFromUtf8(value));
    }

    ProtoWriter bytes(int field, byte[] value) {
        return delimited(field, UnsafeByteOperations.unsafeWrap(value));
    }

    ProtoWriter message(int field, ProtoWriter value) {
        return bytes(field, value.toBytes());
    }

    /// Writes a `Duration` or `Timestamp {1 seconds, 2 nanos}`, within the range that clients accept for both.
    ProtoWriter millis(int field, long value) {
        long valid = Math.clamp(value, 0, END_OF_9999_MS);
        return message(
                field,
                new ProtoWriter().number(1, valid / 1_000).number(2, valid % 1_000 * 1_000_000));
    }

    private ProtoWriter delimited(int field, ByteString value) {
        fields.mergeLengthDelimitedField(field, value);
        return this;
    }

    byte[] toBytes() {
        return fields.build().toByteArray();
    }
}
