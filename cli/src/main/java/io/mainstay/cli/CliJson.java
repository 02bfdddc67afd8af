package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

import java.io.Reader;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/// Reads and writes JSON as ordered maps, lists, strings, numbers, booleans and null, without
/// loading an object mapper. The parser's own limits bound depth and sizes.
public final class CliJson {

    private static final JsonFactory FACTORY = new JsonFactory();

    private CliJson() {}

    /// @throws CliException if `text` is not one JSON value
    public static @Nullable Object parse(String text) {
        return parse(text, "the response is not JSON: is this the admin API of a Mainstay node?");
    }

    /// @param errorMessage the exception message if `text` is not one JSON value
    public static @Nullable Object parse(String text, String errorMessage) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            parser.nextToken();
            return readValue(parser);
        } catch (JacksonException notJson) {
            throw new CliException(ExitCode.FAILED, errorMessage, notJson);
        }
    }

    /// Parses a file in UTF-8, UTF-16 or UTF-32, with or without a byte order mark.
    ///
    /// @throws JacksonException if it is not JSON
    static @Nullable Object parse(byte[] file) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), file)) {
            return parser.nextToken() == null ? null : readValue(parser);
        }
    }

    /// Parses a sequence of values, and reports each with its line number. The elements of a
    /// top-level array count as values.
    ///
    /// @throws JacksonException if the input is not JSON, or repeats a field
    public static void parseEach(Reader input, BiConsumer<@Nullable Object, Integer> each) {
        JsonFactory strict =
                JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();
        try (JsonParser parser = strict.createParser(ObjectReadContext.empty(), input)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token != JsonToken.START_ARRAY && token != JsonToken.END_ARRAY) {
                    int line = parser.currentTokenLocation().getLineNr();
                    each.accept(readValue(parser), line);
                }
            }
        }
    }

    private static @Nullable Object readValue(JsonParser parser) {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            while (parser.nextToken() != JsonToken.END_OBJECT) {
                String name = parser.currentName();
                parser.nextToken();
                object.put(name, readValue(parser));
            }
            return object;
        }
        if (token == JsonToken.START_ARRAY) {
            List<@Nullable Object> array = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                array.add(readValue(parser));
            }
            return array;
        }
        if (token == JsonToken.VALUE_NUMBER_INT || token == JsonToken.VALUE_NUMBER_FLOAT) {
            return parser.getNumberValue();
        }
        if (token == JsonToken.VALUE_TRUE || token == JsonToken.VALUE_FALSE) {
            return parser.getBooleanValue();
        }
        return token == JsonToken.VALUE_STRING ? parser.getString() : null;
    }

    /// Serializes `value` on one line.
    public static String write(@Nullable Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            write(generator, value);
        }
        return text.toString();
    }

    private static void write(JsonGenerator to, @Nullable Object value) {
        switch (value) {
            case null -> to.writeNull();
            case Map<?, ?> object -> {
                to.writeStartObject();
                for (Map.Entry<?, ?> entry : object.entrySet()) {
                    to.writeName(String.valueOf(entry.getKey()));
                    write(to, entry.getValue());
                }
                to.writeEndObject();
            }
            case Iterable<?> array -> {
                to.writeStartArray();
                for (Object entry : array) {
                    write(to, entry);
                }
                to.writeEndArray();
            }
            case Boolean flag -> to.writeBoolean(flag);
            case Integer number -> to.writeNumber(number);
            case Long number -> to.writeNumber(number);
            case Double number -> to.writeNumber(number);
            case java.math.BigInteger number -> to.writeNumber(number);
            default -> to.writeString(value.toString());
        }
    }

    /// Returns the member `name`; null if it is absent or `value` is not an object.
    public static @Nullable Object member(@Nullable Object value, String name) {
        return value instanceof Map<?, ?> object ? object.get(name) : null;
    }

    /// Returns the value at a dot-separated path of member names.
    public static @Nullable Object at(@Nullable Object value, String path) {
        Object at = value;
        for (String name : path.split("\\.")) {
            at = member(at, name);
        }
        return at;
    }

    /// Returns `value` if it is a list, else its list member `name`, else an empty list.
    public static List<?> list(@Nullable Object value, String name) {
        Object array = value instanceof List<?> ? value : member(value, name);
        return array instanceof List<?> entries ? entries : List.of();
    }

    /// Returns a member that is a number, or else 0.
    public static long number(@Nullable Object value, String name) {
        return member(value, name) instanceof Number number ? number.longValue() : 0;
    }
}
