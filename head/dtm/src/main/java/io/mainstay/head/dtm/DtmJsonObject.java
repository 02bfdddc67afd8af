package io.mainstay.head.dtm;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Typed access to a JSON object from a dtm client. Unknown fields are ignored, because they vary
/// between client versions. Known fields are validated.
record DtmJsonObject(ObjectNode object) {

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    /// @param label names the input in error messages
    static DtmJsonObject parse(String label, byte[] json) throws InvalidDtmRequestException {
        try {
            return of(label, MAPPER.readTree(json));
        } catch (JacksonException notJson) {
            throw new InvalidDtmRequestException(
                    "%s is not valid JSON: %s".formatted(label, notJson.getOriginalMessage()));
        }
    }

    /// Parses a string that contains a JSON object. A blank string gives an empty object.
    static DtmJsonObject parse(String label, String json) throws InvalidDtmRequestException {
        return json.isBlank()
                ? new DtmJsonObject(MAPPER.createObjectNode())
                : parse(label, json.getBytes(StandardCharsets.UTF_8));
    }

    private static DtmJsonObject of(String label, @Nullable JsonNode node)
            throws InvalidDtmRequestException {
        if (node instanceof ObjectNode object) {
            return new DtmJsonObject(object);
        }
        throw new InvalidDtmRequestException(label + " is not a JSON object");
    }

    private @Nullable JsonNode field(String name) {
        JsonNode value = object.get(name);
        return value == null || value.isNull() ? null : value;
    }

    private static InvalidDtmRequestException invalidField(
            String name, JsonNode value, String allowed) {
        String shown = value.isValueNode() ? value.toString() : value.getNodeType().toString();
        return new InvalidDtmRequestException(
                "%s is %s, expected %s".formatted(name, shown, allowed));
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    static byte[] bytes(String name, String base64) throws InvalidDtmRequestException {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException malformed) {
            throw new InvalidDtmRequestException(
                    "%s is not valid base64: %s".formatted(name, malformed.getMessage()));
        }
    }

    byte[] bytes() {
        return MAPPER.writeValueAsBytes(object);
    }

    /// Returns a string or an integer; `null` if the field is neither.
    @Nullable Object scalar(String name) {
        JsonNode value = field(name);
        if (value == null) {
            return null;
        }
        return value.isString()
                ? value.stringValue()
                : value.canConvertToLong() ? value.longValue() : null;
    }

    boolean has(String name) {
        return field(name) != null;
    }

    /// Returns a nested object; an empty one if the field is absent.
    DtmJsonObject fields(String name) throws InvalidDtmRequestException {
        JsonNode value = field(name);
        return value == null ? new DtmJsonObject(MAPPER.createObjectNode()) : of(name, value);
    }

    /// Returns an integer that may be negative; 0 if the field is not an integer.
    int code(String name) {
        JsonNode value = field(name);
        return value != null && value.canConvertToInt() ? value.intValue() : 0;
    }

    /// Returns an empty string if the field is absent.
    String string(String name) throws InvalidDtmRequestException {
        JsonNode value = field(name);
        if (value == null) {
            return "";
        }
        if (!value.isString()) {
            throw invalidField(name, value, "a string");
        }
        return value.stringValue();
    }

    /// Returns 0 if the field is absent.
    long number(String name, long max) throws InvalidDtmRequestException {
        JsonNode value = field(name);
        if (value == null) {
            return 0;
        }
        if (!value.isIntegralNumber()
                || !value.canConvertToLong()
                || value.longValue() < 0
                || value.longValue() > max) {
            throw invalidField(name, value, "0 to " + max);
        }
        return value.longValue();
    }

    boolean flag(String name) throws InvalidDtmRequestException {
        JsonNode value = field(name);
        if (value == null) {
            return false;
        }
        if (!value.isBoolean()) {
            throw invalidField(name, value, "true or false");
        }
        return value.booleanValue();
    }

    List<String> strings(String name) throws InvalidDtmRequestException {
        List<String> strings = new ArrayList<>();
        for (JsonNode each : list(name)) {
            if (!each.isString()) {
                throw invalidField(name, each, "a list of strings");
            }
            strings.add(each.stringValue());
        }
        return strings;
    }

    List<DtmJsonObject> objects(String name) throws InvalidDtmRequestException {
        List<DtmJsonObject> objects = new ArrayList<>();
        for (JsonNode each : list(name)) {
            objects.add(of("An entry of " + name, each));
        }
        return objects;
    }

    private Iterable<JsonNode> list(String name) throws InvalidDtmRequestException {
        JsonNode value = field(name);
        if (value == null) {
            return List.of();
        }
        if (!value.isArray()) {
            throw invalidField(name, value, "a list");
        }
        return value;
    }

    SortedMap<String, String> stringMap(String name) throws InvalidDtmRequestException {
        SortedMap<String, String> pairs = new TreeMap<>();
        JsonNode value = field(name);
        if (value != null) {
            DtmJsonObject nested = of(name, value);
            for (String key : nested.object().propertyNames()) {
                pairs.put(key, nested.string(key));
            }
        }
        return pairs;
    }

    /// Reads the predecessors of each step, such as `{"2": [0, 1]}`.
    SortedMap<Integer, List<Integer>> orders(String name, int stepCount)
            throws InvalidDtmRequestException {
        SortedMap<Integer, List<Integer>> orders = new TreeMap<>();
        JsonNode value = field(name);
        if (value == null) {
            return orders;
        }
        DtmJsonObject nested = of(name, value);
        for (String key : nested.object().propertyNames()) {
            List<Integer> predecessors = new ArrayList<>();
            for (JsonNode each : nested.list(key)) {
                predecessors.add(stepIndex(name, each.asString(), stepCount));
            }
            orders.put(stepIndex(name, key, stepCount), predecessors);
        }
        return orders;
    }

    private static int stepIndex(String name, String text, int stepCount)
            throws InvalidDtmRequestException {
        try {
            int index = Integer.parseInt(text);
            if (index >= 0 && index < stepCount) {
                return index;
            }
        } catch (NumberFormatException notANumber) {
            // Rejected below, like a number out of range.
        }
        throw new InvalidDtmRequestException(
                "%s refers to step %s, but the steps are numbered 0 to %d"
                        .formatted(name, text, stepCount - 1));
    }
}
