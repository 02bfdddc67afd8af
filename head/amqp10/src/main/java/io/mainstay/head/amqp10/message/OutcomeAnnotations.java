package io.mainstay.head.amqp10.message;

import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.ValueReader;
import io.mainstay.head.amqp10.wire.ValueWriter;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.message.MessageHeaders;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/// Converts the annotations of a `modified` outcome to headers, and back. A value whose type a header
/// cannot keep, such as an array, gets a second header with its encoding.
public final class OutcomeAnnotations {
    private static final int MAX_BYTES = 16 << 10;

    private OutcomeAnnotations() {}

    public static FieldTable toHeaders(Map<?, ?> annotations) throws Amqp10Exception {
        Map<String, Object> headers = new LinkedHashMap<>();
        try {
            for (Map.Entry<?, ?> entry : annotations.entrySet()) {
                String name = String.valueOf(entry.getKey());
                String encodedName = MessageHeaders.AMQP10_VALUE_PREFIX + name;
                if (!name.startsWith("x-")
                        || MessageHeaders.isInternal(name)
                        || !FieldValues.isShort(encodedName)) {
                    throw Amqp10Exception.invalidField(
                            "The annotation '%s' of a modified outcome is reserved or too long, or does not begin with x-"
                                    .formatted(name));
                }
                Object field = toField(entry.getValue());
                headers.put(name, field);
                if (!Objects.equals(FieldValues.fromField(field), entry.getValue())) {
                    ByteBuffer encoded = new ValueWriter().write(entry.getValue()).bytes();
                    byte[] bytes = new byte[encoded.remaining()];
                    encoded.get(bytes);
                    headers.put(encodedName, new FieldValue.Bytes(bytes));
                }
            }
            byte[] table = FieldTableCodec.encode(new FieldTable(headers));
            if (table.length > MAX_BYTES) {
                throw Amqp10Exception.invalidField(
                        "The annotations of a modified outcome have %d bytes (max: %d)"
                                .formatted(table.length, MAX_BYTES));
            }
            return FieldTableCodec.decode(ByteBuffer.wrap(table));
        } catch (FieldTableException | IllegalArgumentException unfit) {
            throw Amqp10Exception.invalidField(
                    "Invalid annotations in a modified outcome: " + unfit.getMessage());
        }
    }

    private static Object toField(@Nullable Object value) {
        return Objects.requireNonNullElse(FieldValues.toField(value), FieldValue.Void.VOID);
    }

    /// Returns the annotation for a header. An encoding that is malformed or outdated is ignored.
    static @Nullable Object valueOf(FieldTable headers, String name, Object field) {
        try {
            if (headers.get(MessageHeaders.AMQP10_VALUE_PREFIX + name)
                    instanceof FieldValue.Bytes(byte[] encoded)) {
                ValueReader reader = new ValueReader(ByteBuffer.wrap(encoded));
                Object value = reader.read();
                if (toField(value).equals(field)) {
                    return new ValueWriter.Encoded(ByteBuffer.wrap(encoded, 0, reader.position()));
                }
            }
        } catch (Amqp10Exception malformed) {
            // An AMQP 0-9-1 client can set any bytes.
        }
        return FieldValues.fromField(field);
    }
}
