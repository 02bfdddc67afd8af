package io.mainstay.it.kafka.differential;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.NullableSchema;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Encodes and decodes [KafkaMessage]s by Kafka's schemas.
///
/// A request may name the fields of all versions: those that its version lacks are left out, and
/// those that it does not name are null, empty or zero.
final class KafkaMessageCodec {

    private KafkaMessageCodec() {}

    static ByteBuffer encode(ApiKeys api, short version, KafkaMessage request) {
        Schema schema = api.messageType.requestSchemas()[version];
        Struct struct = struct(schema, request);
        ByteBuffer bytes = ByteBuffer.allocate(schema.sizeOf(struct));
        schema.write(bytes, struct);
        return bytes.flip();
    }

    /// Returns the request without the fields that its version lacks.
    static KafkaMessage restrict(ApiKeys api, short version, KafkaMessage request) {
        return (KafkaMessage) restrict(api.messageType.requestSchemas()[version], request);
    }

    private static Object restrict(Type type, Object value) {
        if (value instanceof List<?> list) {
            Type element = type.arrayElementType().orElseThrow();
            return list.stream().map(one -> restrict(element, one)).toList();
        }
        if (!(value instanceof KafkaMessage message && type instanceof Schema schema)) {
            return value;
        }
        Map<String, Object> kept = new LinkedHashMap<>();
        for (BoundField field : schema.fields()) {
            if (message.fields().containsKey(field.def.name)) {
                kept.put(field.def.name, restrict(field.def.type, message.get(field.def.name)));
            }
        }
        return new KafkaMessage(kept);
    }

    private static Struct struct(Schema schema, KafkaMessage message) {
        Struct struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            struct.set(field, encode(field.def.type, message.get(field.def.name)));
        }
        return struct;
    }

    private static @Nullable Object encode(Type type, Object value) {
        if (type instanceof TaggedFields) {
            return new TreeMap<Integer, Object>();
        }
        if (value.equals(KafkaMessage.NULL)
                && (type.isNullable() || type instanceof NullableSchema)) {
            return null;
        }
        if (type instanceof Schema schema) {
            return struct(
                    schema, value instanceof KafkaMessage message ? message : KafkaMessage.of());
        }
        if (type.isArray()) {
            Type element = type.arrayElementType().orElseThrow();
            List<?> list = value instanceof List<?> given ? given : List.of();
            return list.stream().map(one -> encode(element, one)).toArray();
        }
        Number number = value instanceof Number given ? given : (Number) 0L;
        String text = value instanceof String given ? given : "";
        return switch (type.toString().replace("COMPACT_", "").replace("NULLABLE_", "")) {
            case "BOOLEAN" -> value.equals(true);
            case "INT8" -> number.byteValue();
            case "INT16" -> number.shortValue();
            case "INT32" -> number.intValue();
            case "INT64" -> number.longValue();
            case "FLOAT64" -> number.doubleValue();
            case "STRING" -> text;
            case "BYTES" -> ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
            case "UUID" -> value instanceof Uuid ? value : Uuid.ZERO_UUID;
            case "RECORDS" -> ((ProduceBatch) value).encode();
            default -> throw new IllegalArgumentException("Unknown type " + type);
        };
    }

    static KafkaMessage decode(ApiKeys api, short version, ByteBuffer bytes) {
        Schema schema = api.messageType.responseSchemas()[version];
        return (KafkaMessage) decode(schema, schema.read(bytes));
    }

    private static Object decode(Type type, @Nullable Object value) {
        return switch (value) {
            case null -> KafkaMessage.NULL;
            case Struct struct -> message(struct);
            case Object[] array ->
                    Arrays.stream(array)
                            .map(one -> decode(type.arrayElementType().orElseThrow(), one))
                            .toList();
            case MemoryRecords records -> ProduceBatch.decode(records);
            case ByteBuffer bytes -> text(bytes);
            default -> KafkaMessage.widen(value);
        };
    }

    private static KafkaMessage message(Struct struct) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (BoundField field : struct.schema().fields()) {
            if (field.def.type instanceof TaggedFields tagged) {
                Map<?, ?> values = (Map<?, ?>) struct.get(field);
                tagged.fields().forEach((tag, known) -> addTagged(fields, known, values.get(tag)));
            } else {
                fields.put(field.def.name, decode(field.def.type, struct.get(field)));
            }
        }
        return new KafkaMessage(fields);
    }

    private static void addTagged(Map<String, Object> fields, Field field, @Nullable Object value) {
        if (value != null) {
            fields.put(field.name, decode(field.type, value));
        }
    }

    static Object text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? KafkaMessage.NULL
                : StandardCharsets.ISO_8859_1.decode(bytes.duplicate()).toString();
    }
}
