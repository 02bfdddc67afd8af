package io.mainstay.head.consul.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/// The fields of a JSON object in a request. As in Consul, names ignore case and underscores, and an
/// absent field has its type's zero value.
public final class RequestFields {
    private static final JsonMapper MAPPER =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxNestingDepth(16)
                                                    .maxTokenCount(20_000)
                                                    .maxNumberLength(32)
                                                    .build())
                                    .build())
                    .build();

    private final Map<String, JsonNode> values = new HashMap<>();

    /// The spellings of the fields that have a value, and were not read yet.
    private final Map<String, String> unread = new TreeMap<>();

    private RequestFields(String name, JsonNode object) {
        expect(name, object, object.isObject(), "an object");
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            String key = normalize(field.getKey());
            if (!field.getValue().isNull()) {
                values.put(key, field.getValue());
            }
            if (!isZero(field.getValue())) {
                unread.put(key, field.getKey());
            }
        }
    }

    public static RequestFields parse(byte[] body) {
        return new RequestFields("The body", tree(body));
    }

    public static List<RequestFields> parseArray(byte[] body) {
        return objectsOf("The body", tree(body));
    }

    private static JsonNode tree(byte[] body) {
        try {
            return MAPPER.readTree(body);
        } catch (JacksonException malformed) {
            throw ConsulException.invalid(
                    "Request decode failed: " + malformed.getOriginalMessage());
        }
    }

    private static String normalize(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    private static boolean isZero(JsonNode value) {
        return switch (value.getNodeType()) {
            case OBJECT -> value.valueStream().allMatch(RequestFields::isZero);
            case ARRAY -> value.isEmpty();
            case STRING -> value.stringValue().isEmpty();
            case NUMBER -> value.isInt() && value.intValue() == 0;
            case BOOLEAN -> !value.booleanValue();
            default -> true;
        };
    }

    private static void expect(String name, JsonNode value, boolean isValid, String type) {
        if (!isValid && !value.isNull() && !value.isMissingNode()) {
            throw ConsulException.invalid(
                    "Request decode failed: %s must be %s".formatted(name, type));
        }
    }

    private JsonNode take(String name) {
        String key = normalize(name);
        unread.remove(key);
        return values.getOrDefault(key, MAPPER.missingNode());
    }

    public boolean has(String name) {
        return values.containsKey(normalize(name));
    }

    public boolean isNumber(String name) {
        return take(name).isNumber();
    }

    /// Whether a field that was not read yet has a value.
    public boolean hasUnread() {
        return !unread.isEmpty();
    }

    public String string(String name) {
        return stringOf(name, take(name));
    }

    public String string(String name, String ifEmpty) {
        String value = string(name);
        return value.isEmpty() ? ifEmpty : value;
    }

    private static String stringOf(String name, JsonNode value) {
        expect(name, value, value.isString(), "a string");
        // An unpaired surrogate would not survive the encoding of a command.
        return value.isString() ? new String(value.stringValue().getBytes(UTF_8), UTF_8) : "";
    }

    public boolean flag(String name) {
        JsonNode value = take(name);
        expect(name, value, value.isBoolean(), "true or false");
        return value.isBoolean() && value.booleanValue();
    }

    /// Returns the bits of an unsigned 64-bit number.
    public long unsigned(String name) {
        JsonNode value = take(name);
        expect(
                name,
                value,
                value.isIntegralNumber()
                        && value.bigIntegerValue().signum() >= 0
                        && value.bigIntegerValue().bitLength() <= Long.SIZE,
                "an unsigned integer");
        return value.isNumber() ? value.bigIntegerValue().longValue() : 0;
    }

    public int number(String name, int max) {
        long value = unsigned(name);
        if (value < 0 || value > max) {
            throw ConsulException.invalid(
                    "Invalid %s: must be between 0 and %d".formatted(name, max));
        }
        return (int) value;
    }

    /// Reads a [GoDuration], or a number of nanoseconds.
    public long durationMs(String name) {
        return GoDuration.parseMs(
                name,
                isNumber(name) ? Long.toUnsignedString(unsigned(name)) + "ns" : string(name, "0"));
    }

    public List<String> strings(String name) {
        return stringsOf(name, take(name));
    }

    private static List<String> stringsOf(String name, JsonNode value) {
        expect(name, value, value.isArray(), "an array");
        return value.valueStream().map(each -> stringOf(name, each)).toList();
    }

    public RequestFields object(String name) {
        return new RequestFields(name, take(name));
    }

    public List<RequestFields> objects(String name) {
        return objectsOf(name, take(name));
    }

    private static List<RequestFields> objectsOf(String name, JsonNode value) {
        expect(name, value, value.isArray(), "an array");
        return value.valueStream().map(each -> new RequestFields(name, each)).toList();
    }

    public Map<String, String> stringMap(String name) {
        return map(name, RequestFields::stringOf);
    }

    public Map<String, List<String>> stringListMap(String name) {
        return map(name, RequestFields::stringsOf);
    }

    public Map<String, RequestFields> objectMap(String name) {
        return map(name, RequestFields::new);
    }

    private <T> Map<String, T> map(String name, BiFunction<String, JsonNode, T> convert) {
        JsonNode value = take(name);
        expect(name, value, value.isObject(), "an object");
        Map<String, T> entries = new TreeMap<>();
        value.properties()
                .forEach(
                        entry ->
                                entries.put(entry.getKey(), convert.apply(name, entry.getValue())));
        return entries;
    }

    /// Rejects the fields of an unsupported feature, if they have a value.
    public void reject(String feature, String... names) {
        for (String name : names) {
            if (unread.containsKey(normalize(name))) {
                throw ConsulException.unsupported("%s (field %s)".formatted(feature, name));
            }
        }
    }

    /// Rejects any field with a value that was not read.
    ///
    /// @param ignored fields that have no effect in Consul either
    public void finish(String... ignored) {
        Stream.of(ignored).forEach(this::take);
        reject(
                "a namespace or partition in the body; use the parameter ns",
                "Namespace",
                "Partition");
        if (hasUnread()) {
            throw ConsulException.invalid(
                    "Request decode failed: json: unknown field \"%s\""
                            .formatted(unread.values().iterator().next()));
        }
    }
}
