package io.mainstay.head.http.router;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// A JSON request body, read field by field. A missing, duplicate or mistyped field fails with a
/// [BadRequestException]. Call [#rejectUnknownFields] last, so that a misspelled field is an error
/// instead of a silent default.
public final class JsonRequestBody {

    private static final JsonMapper MAPPER =
            JsonMapper.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();

    private final ObjectNode object;
    private final TreeSet<String> knownFields = new TreeSet<>();

    private JsonRequestBody(ObjectNode object) {
        this.object = object;
    }

    /// Parses a body. An empty body is an empty object.
    public static JsonRequestBody parse(byte[] bytes) throws BadRequestException {
        JsonNode value;
        try {
            value = bytes.length == 0 ? MAPPER.createObjectNode() : MAPPER.readTree(bytes);
        } catch (JacksonException notJson) {
            throw new BadRequestException(
                    "json",
                    "the request body is not valid JSON: " + notJson.getOriginalMessage(),
                    "an object");
        }
        if (value instanceof ObjectNode object) {
            return new JsonRequestBody(object);
        }
        throw new BadRequestException("json", "the request body is not a JSON object", "an object");
    }

    private @Nullable JsonNode field(String name) {
        knownFields.add(name);
        JsonNode value = object.get(name);
        return value == null || value.isNull() ? null : value;
    }

    public @Nullable String string(String name) throws BadRequestException {
        JsonNode value = field(name);
        if (value == null) {
            return null;
        }
        if (!value.isString()) {
            throw invalidValue(name, value, "a string");
        }
        return value.stringValue();
    }

    public String string(String name, String defaultValue) throws BadRequestException {
        String value = string(name);
        return value == null ? defaultValue : value;
    }

    public String requiredString(String name) throws BadRequestException {
        String value = string(name);
        if (value == null || value.isBlank()) {
            throw new BadRequestException(name, name + " is missing", "a string");
        }
        return value;
    }

    public int intValue(String name, int min, int max, int defaultValue)
            throws BadRequestException {
        JsonNode value = field(name);
        if (value == null) {
            return defaultValue;
        }
        String allowed = min + " to " + max;
        if (!value.isIntegralNumber() || !value.canConvertToInt()) {
            throw invalidValue(name, value, allowed);
        }
        int number = value.intValue();
        if (number < min || number > max) {
            throw invalidValue(name, value, allowed);
        }
        return number;
    }

    /// Returns 0 if the field is absent.
    public long longValue(String name, long min, long max) throws BadRequestException {
        return longValue(name, min, max, 0);
    }

    public long longValue(String name, long min, long max, long defaultValue)
            throws BadRequestException {
        JsonNode value = field(name);
        if (value == null) {
            return defaultValue;
        }
        if (!value.isIntegralNumber()
                || !value.canConvertToLong()
                || value.longValue() < min
                || value.longValue() > max) {
            throw invalidValue(name, value, min + " to " + max);
        }
        return value.longValue();
    }

    public boolean booleanValue(String name, boolean defaultValue) throws BadRequestException {
        JsonNode value = field(name);
        if (value == null) {
            return defaultValue;
        }
        if (!value.isBoolean()) {
            throw invalidValue(name, value, "true or false");
        }
        return value.booleanValue();
    }

    /// Returns a nested object without validating its fields; empty if it is absent.
    public ObjectNode object(String name) throws BadRequestException {
        JsonNode value = field(name);
        if (value == null) {
            return MAPPER.createObjectNode();
        }
        if (value instanceof ObjectNode inner) {
            return inner;
        }
        throw invalidValue(name, value, "an object");
    }

    public SortedMap<String, String> stringMap(String name) throws BadRequestException {
        SortedMap<String, String> strings = new TreeMap<>();
        JsonNode value = field(name);
        if (value == null) {
            return strings;
        }
        if (!(value instanceof ObjectNode pairs)) {
            throw invalidValue(name, value, "an object with string values");
        }
        for (Map.Entry<String, JsonNode> pair : pairs.properties()) {
            if (!pair.getValue().isString()) {
                throw invalidValue(name + "." + pair.getKey(), pair.getValue(), "a string");
            }
            strings.put(pair.getKey(), pair.getValue().stringValue());
        }
        return strings;
    }

    /// Returns `null` if the field is absent.
    public @Nullable List<String> stringList(String name) throws BadRequestException {
        JsonNode value = field(name);
        if (value == null) {
            return null;
        }
        if (!value.isArray()) {
            throw invalidValue(name, value, "a list of strings");
        }
        List<String> strings = new ArrayList<>();
        for (JsonNode item : value) {
            if (!item.isString()) {
                throw invalidValue(name + "[" + strings.size() + "]", item, "a string");
            }
            strings.add(item.stringValue());
        }
        return strings;
    }

    /// Rejects any field that was not read. Call after reading all supported fields.
    public void rejectUnknownFields() throws BadRequestException {
        for (String name : object.propertyNames()) {
            if (!knownFields.contains(name)) {
                throw new BadRequestException(
                        "field",
                        "'" + name + "' is an unknown field",
                        knownFields.isEmpty() ? "no fields" : String.join(", ", knownFields));
            }
        }
    }

    private static BadRequestException invalidValue(String name, JsonNode value, String allowed) {
        String display = value.isValueNode() ? value.toString() : value.getNodeType().toString();
        return new BadRequestException(name, name + " has an invalid value: " + display, allowed);
    }

    /// Returns an object's strings, numbers and booleans as strings, in the order of the request.
    public SequencedMap<String, String> scalarMap(String name) throws BadRequestException {
        SequencedMap<String, String> strings = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> pair : object(name).properties()) {
            if (!pair.getValue().isValueNode()) {
                throw invalidValue(
                        name + "." + pair.getKey(), pair.getValue(), "a string or a number");
            }
            strings.put(pair.getKey(), pair.getValue().asString());
        }
        return strings;
    }

    /// Returns a list's entries, each a `String` or a `JsonRequestBody`; empty if the list is
    /// absent.
    ///
    /// @param max the max number of entries
    public List<Object> stringsOrObjects(String name, int max) throws BadRequestException {
        JsonNode value = field(name);
        List<Object> entries = new ArrayList<>();
        if (value == null) {
            return entries;
        }
        if (!value.isArray() || value.size() > max) {
            throw invalidValue(name, value, "a list of at most " + max + " entries");
        }
        for (JsonNode item : value) {
            if (item.isString()) {
                entries.add(item.stringValue());
            } else if (item instanceof ObjectNode object) {
                entries.add(new JsonRequestBody(object));
            } else {
                throw invalidValue(
                        name + "[" + entries.size() + "]", item, "a string or an object");
            }
        }
        return entries;
    }

    /// Returns a list of objects; empty if it is absent.
    ///
    /// @param max the max number of entries
    public List<JsonRequestBody> objects(String name, int max) throws BadRequestException {
        JsonNode value = field(name);
        if (value == null) {
            return List.of();
        }
        if (!value.isArray() || value.size() > max) {
            throw invalidValue(name, value, "a list of at most " + max + " objects");
        }
        List<JsonRequestBody> objects = new ArrayList<>();
        for (JsonNode item : value) {
            if (!(item instanceof ObjectNode object)) {
                throw invalidValue(name + "[" + objects.size() + "]", item, "an object");
            }
            objects.add(new JsonRequestBody(object));
        }
        return objects;
    }

    /// Returns whether the field is present, even as `null`.
    public boolean has(String name) {
        return object.has(name);
    }

    /// Returns `null` if the field is absent.
    public @Nullable Double positiveNumber(String name) throws BadRequestException {
        JsonNode value = field(name);
        if (value == null) {
            return null;
        }
        double number = value.isNumber() ? value.numberValue().doubleValue() : 0;
        if (number <= 0 || !Double.isFinite(number)) {
            throw invalidValue(name, value, "a number above 0");
        }
        return number;
    }
}
