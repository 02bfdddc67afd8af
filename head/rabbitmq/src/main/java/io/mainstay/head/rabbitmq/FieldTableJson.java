package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.message.PlainValues;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Converts between AMQP field tables and JSON objects. JSON has fewer types, so integers come back
/// as 64-bit values and fractions as doubles, as in RabbitMQ.
final class FieldTableJson {

    /// Maximum length of a field name.
    private static final int MAX_NAME_BYTES = 255;

    /// Maximum nesting depth of tables.
    private static final int MAX_DEPTH = 32;

    private FieldTableJson() {}

    /// Converts a table as RabbitMQ's API does: a void field becomes the string `undefined`.
    static Map<String, @Nullable Object> toJson(FieldTable table) {
        return PlainValues.of(table, "undefined");
    }

    /// Converts a table for definitions, which are imported again: a void field becomes `null`.
    static Map<String, @Nullable Object> toDefinitionsJson(FieldTable table) {
        return PlainValues.of(table, null);
    }

    static FieldTable fromJson(ObjectNode object) throws ManagementApiException {
        return fromJson(object, 1);
    }

    private static FieldTable fromJson(ObjectNode object, int depth) throws ManagementApiException {
        Map<String, Object> values = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            String name = field.getKey();
            if (name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
                throw ManagementApiException.badRequest(
                        "field name exceeds the limit of %d bytes".formatted(MAX_NAME_BYTES));
            }
            values.put(name, value(name, field.getValue(), depth));
        }
        return new FieldTable(values);
    }

    private static Object value(String name, JsonNode value, int depth)
            throws ManagementApiException {
        if (depth > MAX_DEPTH) {
            throw ManagementApiException.badRequest(
                    "field %s is nested more than %d levels deep".formatted(name, MAX_DEPTH));
        }
        return switch (value.getNodeType()) {
            case STRING -> value.stringValue();
            case BOOLEAN -> value.booleanValue();
            case NUMBER -> {
                if (value.isIntegralNumber() && !value.canConvertToLong()) {
                    throw RabbitJsonBody.invalidField(name, value, "a 64-bit integer");
                }
                yield value.isIntegralNumber() ? (Object) value.longValue() : value.doubleValue();
            }
            case OBJECT -> fromJson((ObjectNode) value, depth + 1);
            case ARRAY -> {
                List<Object> items = new ArrayList<>();
                for (JsonNode item : value) {
                    items.add(value(name, item, depth + 1));
                }
                yield List.copyOf(items);
            }
            case NULL -> FieldValue.Void.VOID;
            case BINARY, MISSING, POJO ->
                    throw RabbitJsonBody.invalidField(name, value, "a JSON value");
        };
    }
}
