package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;

/// A JSON object that a client sent. As at RabbitMQ, fields that nobody asks for are ignored, and numbers and truth may stand in quotes.
final class RabbitJsonBody {

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    static final RabbitJsonBody EMPTY = new RabbitJsonBody(MAPPER.createObjectNode());

    private final ObjectNode object;

    RabbitJsonBody(ObjectNode object) {
        this.object = object;
    }

    /// No bytes are an object without fields.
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

    /// Names of fields that are lists or objects with something in them.
    List<String> nonEmptyContainerNames() {
        return object.properties().stream()
                .filter(field -> !field.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// `null` if it is absent or null.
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

    /// An object as a field table; empty if it is absent. RabbitMQ's own export writes an empty one as a list now and then.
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
        return ManagementApiException.badRequest("%s is %s, allowed: %s".formatted(name, actual, allowed));
    }
}
