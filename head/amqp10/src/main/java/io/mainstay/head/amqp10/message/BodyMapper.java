package io.mainstay.head.amqp10.message;

import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.ValueReader;
import io.mainstay.head.amqp10.wire.ValueWriter;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.message.StructuredBody;

import org.apache.qpid.protonj2.codec.EncodingCodes;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Converts between body sections and the plain bytes that queues store.
final class BodyMapper {

    static final String JMS_TYPE_ANNOTATION = "x-opt-jms-msg-type";

    /// The values of [#JMS_TYPE_ANNOTATION] that a client cannot infer from the body.
    static final Map<BodyEncoding, Byte> JMS_TYPES =
            Map.of(
                    BodyEncoding.NULL,
                    (byte) 0,
                    BodyEncoding.MAP,
                    (byte) 2,
                    BodyEncoding.STREAM,
                    (byte) 4);

    /// @param splits see [Envelope#splits]
    record StoredBody(BodyEncoding encoding, List<Integer> splits, byte[] bytes) {
        StoredBody(BodyEncoding encoding, byte[] bytes) {
            this(encoding, List.of(), bytes);
        }
    }

    private BodyMapper() {}

    static StoredBody toStored(MessageSections message) throws Amqp10Exception {
        if (message.bodyClass == null) {
            return new StoredBody(BodyEncoding.ABSENT, new byte[0]);
        }
        ByteBuffer value = message.bodyValues.getFirst();
        StoredBody plain = null;
        if (message.bodyClass == Data.class) {
            plain = concatenate(message.bodyValues);
        } else if (message.bodyClass == AmqpValue.class) {
            plain =
                    switch (value.get(0)) {
                        case EncodingCodes.NULL -> new StoredBody(BodyEncoding.NULL, new byte[0]);
                        case EncodingCodes.STR8, EncodingCodes.STR32 ->
                                new StoredBody(BodyEncoding.STRING, copy(content(value)));
                        case EncodingCodes.VBIN8, EncodingCodes.VBIN32 ->
                                new StoredBody(BodyEncoding.BINARY, copy(content(value)));
                        case EncodingCodes.MAP8, EncodingCodes.MAP32 ->
                                toStructured(BodyEncoding.MAP, message);
                        default -> null;
                    };
        } else if (message.bodyValues.size() == 1) {
            plain =
                    switch (value.get(0)) {
                        case EncodingCodes.LIST0, EncodingCodes.LIST8, EncodingCodes.LIST32 ->
                                toStructured(BodyEncoding.STREAM, message);
                        default -> null;
                    };
        }
        return plain == null
                ? new StoredBody(BodyEncoding.SECTIONS, copy(message.bodyBytes))
                : plain;
    }

    private static @Nullable StoredBody concatenate(List<ByteBuffer> values)
            throws Amqp10Exception {
        List<ByteBuffer> contents = new ArrayList<>(values.size());
        List<Integer> splits = new ArrayList<>(values.size());
        int size = 0;
        for (ByteBuffer value : values) {
            if (value.get(0) != EncodingCodes.VBIN8 && value.get(0) != EncodingCodes.VBIN32) {
                return null;
            }
            ByteBuffer content = content(value);
            contents.add(content);
            splits.add(content.remaining());
            size += content.remaining();
        }
        splits.removeLast();
        ByteBuffer body = ByteBuffer.allocate(size);
        contents.forEach(body::put);
        return new StoredBody(BodyEncoding.DATA, splits, body.array());
    }

    private static ByteBuffer content(ByteBuffer value) throws Amqp10Exception {
        ValueReader reader = new ValueReader(value);
        reader.enterBytes();
        return value.duplicate().position(reader.position());
    }

    private static byte[] copy(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }

    /// Returns `null` unless this is a JMS message of that type whose values all convert back exactly.
    private static @Nullable StoredBody toStructured(BodyEncoding encoding, MessageSections message)
            throws Amqp10Exception {
        if (!Objects.equals(
                JMS_TYPES.get(encoding), message.annotations.get(JMS_TYPE_ANNOTATION))) {
            return null;
        }
        ByteBuffer bytes = message.bodyValues.getFirst();
        ValueReader reader = new ValueReader(bytes);
        int count = reader.enterCompound();
        boolean isMap = encoding == BodyEncoding.MAP;
        if (count > StructuredBody.MAX_VALUES || (isMap && count % 2 != 0)) {
            return null;
        }
        List<Object> fields = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (!reader.isAtScalar()) {
                return null;
            }
            Object value = reader.read();
            Object field =
                    switch (value) {
                        case null -> FieldValue.Void.VOID;
                        // protonj2 truncates a character that does not fit into a Java char.
                        case Character c
                                when bytes.getInt(reader.position() - Integer.BYTES) == c ->
                                new FieldValue.UnsignedShort(c);
                        case String _,
                                Boolean _,
                                Byte _,
                                Short _,
                                Integer _,
                                Long _,
                                Float _,
                                Double _,
                                Binary _ ->
                                FieldValues.toField(value);
                        default -> null;
                    };
            if (field == null || (isMap && i % 2 == 0 && !(field instanceof String))) {
                return null;
            }
            fields.add(field);
        }
        return new StoredBody(encoding, StructuredBody.encodeList(fields));
    }

    /// Returns the body sections in parts, or `null` if the body is not valid for the encoding.
    static @Nullable List<ByteBuffer> toSections(
            BodyEncoding encoding, List<Integer> splits, ByteBuffer body) {
        try {
            return switch (encoding) {
                case DATA -> toData(splits, body);
                case STRING, BINARY ->
                        List.of(
                                new ValueWriter()
                                        .beginSection(AmqpValue.DESCRIPTOR_CODE)
                                        .beginBytes(
                                                encoding == BodyEncoding.STRING, body.remaining())
                                        .bytes(),
                                body);
                case NULL -> body.hasRemaining() ? null : section(AmqpValue.DESCRIPTOR_CODE, null);
                case ABSENT -> body.hasRemaining() ? null : List.of();
                case MAP -> {
                    Map<String, @Nullable Object> map = new LinkedHashMap<>();
                    StructuredBody.decodeMap(body)
                            .forEach((name, field) -> map.put(name, fromStructured(field)));
                    yield section(AmqpValue.DESCRIPTOR_CODE, map);
                }
                case STREAM -> {
                    List<@Nullable Object> list = new ArrayList<>();
                    StructuredBody.decodeList(body)
                            .forEach(field -> list.add(fromStructured(field)));
                    yield section(AmqpSequence.DESCRIPTOR_CODE, list);
                }
                case SECTIONS -> {
                    ByteBuffer onHeap = body.hasArray() ? body : ByteBuffer.wrap(copy(body));
                    yield MessageSections.parse(onHeap).bodyBytes.remaining() == body.remaining()
                            ? List.of(body)
                            : null;
                }
            };
        } catch (FieldTableException | Amqp10Exception invalid) {
            return null;
        }
    }

    static List<ByteBuffer> toData(List<Integer> splits, ByteBuffer body) {
        List<ByteBuffer> parts = new ArrayList<>(2);
        int position = 0;
        for (int i = 0; i <= splits.size(); i++) {
            int left = body.remaining() - position;
            int length = i < splits.size() ? Math.clamp(splits.get(i), 0, left) : left;
            parts.add(
                    new ValueWriter()
                            .beginSection(Data.DESCRIPTOR_CODE)
                            .beginBytes(false, length)
                            .bytes());
            parts.add(body.slice(position, length));
            position += length;
        }
        return parts;
    }

    private static List<ByteBuffer> section(UnsignedLong code, @Nullable Object value) {
        return List.of(new ValueWriter().beginSection(code).write(value).bytes());
    }

    private static @Nullable Object fromStructured(Object field) {
        return field instanceof FieldValue.UnsignedShort(int c)
                ? Character.valueOf((char) c)
                : FieldValues.fromField(field);
    }
}
