package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;

/// The JSON object in a request body. As in RabbitMQ, unknown fields are ignored, and numbers and
/// booleans may be quoted.
final class RabbitJsonBody {

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    static final RabbitJsonBody EMPTY = new RabbitJsonBody(MAPPER.createObjectNode());

    private final ObjectNode object;

    RabbitJsonBody(ObjectNode object) {
        this.object = object;
    }

    /// Parses a request body. An empty body is treated as an empty object.
    static RabbitJsonBody parse(byte[] bytes) throws ManagementApiException {
        JsonNode value;
        try {
            value = bytes.length == 0 ? MAPPER.createObjectNode() : MAPPER.readTree(bytes);
        } catch (JacksonException e) {
            throw ManagementApiException.badRequest("not_json: " + e.getOriginalMessage());
        }
        if (value instanceof ObjectNode object) {
            return new RabbitJsonBody(object);
        }
        throw ManagementApiException.badRequest("not_json: the request body is not a JSON object");
    }

    /// Returns the names of the fields that are non-empty arrays or objects.
    List<String> nonEmptyContainerNames() {
        return object.properties().stream()
                .filter(field -> !field.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns `null` if the field is absent or null.
    @Nullable JsonNode node(String name) {
        JsonNode value = object.get(name);
        return value == null || value.isNull() ? null : value;
    }

    @Nullable String string(String name) throws ManagementApiException {
        JsonNode value = node(name);
        if (value == null) {
            return null;
        }
        if (!value.isString()) {
            throw invalidField(name, value, "a string");
        }
        return value.stringValue();
    }

    String string(String name, String defaultValue) throws ManagementApiException {
        String value = string(name);
        return value == null ? defaultValue : value;
    }

    String requiredString(String name) throws ManagementApiException {
        String value = string(name);
        if (value == null) {
            throw ManagementApiException.badRequest("key_missing: " + name);
        }
        return value;
    }

    boolean bool(String name, boolean defaultValue) throws ManagementApiException {
        JsonNode value = node(name);
        if (value == null) {
            return defaultValue;
        }
        if (value.isBoolean()) {
            return value.booleanValue();
        }
        String text = value.isString() ? value.stringValue() : "";
        if (text.equals("true") || text.equals("false")) {
            return text.equals("true");
        }
        throw invalidField(name, value, "true or false");
    }

    long number(String name, long min, long max, long defaultValue) throws ManagementApiException {
        JsonNode value = node(name);
        if (value == null) {
            return defaultValue;
        }
        String allowed = min + " to " + max;
        long number;
        if (value.isIntegralNumber() && value.canConvertToLong()) {
            number = value.longValue();
        } else if (value.isString()) {
            try {
                number = Long.parseLong(value.stringValue());
            } catch (NumberFormatException e) {
                throw invalidField(name, value, allowed);
            }
        } else {
            throw invalidField(name, value, allowed);
        }
        if (number < min || number > max) {
            throw invalidField(name, value, allowed);
        }
        return number;
    }

    /// Converts an object field to a field table, which is empty if the field is absent. RabbitMQ's
    /// export sometimes writes an empty table as an array.
    FieldTable table(String name) throws ManagementApiException {
        JsonNode value = node(name);
        if (value == null || (value.isArray() && value.isEmpty())) {
            return FieldTable.EMPTY;
        }
        if (value instanceof ObjectNode pairs) {
            return FieldTableJson.fromJson(pairs);
        }
        throw invalidField(name, value, "an object");
    }

    static ManagementApiException invalidField(String name, JsonNode value, String allowed) {
        String actual = value.isValueNode() ? value.toString() : value.getNodeType().toString();
        return ManagementApiException.badRequest(
                "%s is %s, allowed: %s".formatted(name, actual, allowed));
    }
}
