package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminJson;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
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

/// Converts messaging field tables to and from JSON objects. JSON integers become 64-bit integers,
/// and fractions become doubles.
final class AdminFieldTableJson {

    private static final int MAX_NAME_BYTES = 255;
    private static final int MAX_DEPTH = 32;

    private AdminFieldTableJson() {}

    static Map<String, @Nullable Object> toJson(FieldTable table) {
        return PlainValues.of(table, null);
    }

    /// Returns whether reading the JSON of a table gives `parsed`.
    static boolean isListedAs(FieldTable table, FieldTable parsed) {
        try {
            return fromJson(
                            JsonRequestBody.parse(
                                            AdminJson.serialize(new Wrapper(toJson(table)))
                                                    .getBytes(StandardCharsets.UTF_8))
                                    .object("table"))
                    .equals(parsed);
        } catch (BadRequestException unrepresentable) {
            return false;
        }
    }

    private record Wrapper(Map<String, @Nullable Object> table) {}

    static FieldTable fromJson(ObjectNode object) throws BadRequestException {
        return fromJson(object, 1);
    }

    private static FieldTable fromJson(ObjectNode object, int depth) throws BadRequestException {
        Map<String, Object> values = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            String name = field.getKey();
            if (name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
                throw new BadRequestException(
                        "name", "a field name is too long", MAX_NAME_BYTES + " bytes");
            }
            values.put(name, parseValue(name, field.getValue(), depth));
        }
        return new FieldTable(values);
    }

    private static Object parseValue(String name, JsonNode value, int depth)
            throws BadRequestException {
        if (depth > MAX_DEPTH) {
            throw new BadRequestException(
                    "depth", name + " is nested too deeply", "at most " + MAX_DEPTH + " levels");
        }
        return switch (value.getNodeType()) {
            case STRING -> value.stringValue();
            case BOOLEAN -> value.booleanValue();
            case NUMBER -> {
                if (value.isIntegralNumber() && !value.canConvertToLong()) {
                    throw new BadRequestException(
                            "number",
                            "the number in '" + name + "' is too large",
                            "a 64-bit integer");
                }
                yield value.isIntegralNumber() ? (Object) value.longValue() : value.doubleValue();
            }
            case OBJECT -> fromJson((ObjectNode) value, depth + 1);
            case ARRAY -> {
                List<Object> items = new ArrayList<>();
                for (JsonNode item : value) {
                    items.add(parseValue(name, item, depth + 1));
                }
                yield List.copyOf(items);
            }
            case NULL -> FieldValue.Void.VOID;
            case BINARY, MISSING, POJO ->
                    throw new BadRequestException(
                            name, name + " has an unsupported type", "a JSON value");
        };
    }
}
