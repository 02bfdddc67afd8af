package io.mainstay.head.http.router;

import io.mainstay.common.Check;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;

/// Creates a record from a request body that has a field for each component.
///
/// A `String` or a number is required unless it is `@Nullable`. An absent `boolean` is false, and an absent
/// `List<String>` or `Map<String, String>` is empty. The constructor rejects invalid values with an
/// [IllegalArgumentException].
final class RecordBinder<V extends Record> {

    private interface FieldParser {
        @Nullable Object parse(JsonRequestBody body, String name) throws BadRequestException;
    }

    private final RecordComponent[] components;
    private final List<FieldParser> parsers;
    private final Constructor<V> constructor;

    /// Fails a check if a component has another type.
    RecordBinder(Class<V> type) {
        components = type.getRecordComponents();
        parsers = Arrays.stream(components).map(RecordBinder::parserOf).toList();
        try {
            constructor =
                    type.getDeclaredConstructor(
                            Arrays.stream(components)
                                    .map(RecordComponent::getType)
                                    .toArray(Class<?>[]::new));
            constructor.setAccessible(true);
        } catch (NoSuchMethodException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static FieldParser parserOf(RecordComponent component) {
        FieldParser parser =
                switch (component.getGenericType().getTypeName()) {
                    case "java.lang.String" -> JsonRequestBody::string;
                    case "int", "java.lang.Integer" ->
                            (body, name) -> {
                                Long value =
                                        number(body, name, Integer.MIN_VALUE, Integer.MAX_VALUE);
                                return value == null ? null : Integer.valueOf(value.intValue());
                            };
                    case "long", "java.lang.Long" ->
                            (body, name) -> number(body, name, Long.MIN_VALUE, Long.MAX_VALUE);
                    case "boolean" -> (body, name) -> body.booleanValue(name, false);
                    case "java.util.List<java.lang.String>" ->
                            (body, name) ->
                                    body.stringList(name) instanceof List<String> list
                                            ? list
                                            : List.of();
                    case "java.util.Map<java.lang.String, java.lang.String>" ->
                            JsonRequestBody::stringMap;
                    default ->
                            throw new Check.InvariantViolation(
                                    "a request body cannot have the field " + component);
                };
        if (component.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
            return parser;
        }
        return (body, name) -> {
            Object value = parser.parse(body, name);
            if (value == null) {
                throw new BadRequestException(name, name + " is missing", "");
            }
            return value;
        };
    }

    /// Returns `null` if the field is absent or null, which only then gives two different defaults.
    private static @Nullable Long number(JsonRequestBody body, String name, long min, long max)
            throws BadRequestException {
        long value = body.longValue(name, min, max, 0);
        return value == body.longValue(name, min, max, 1) ? Long.valueOf(value) : null;
    }

    /// @param name the value of the component `name`; the body may repeat it
    V bind(JsonRequestBody body, String name) throws BadRequestException {
        if (!body.string("name", name).equals(name)) {
            throw new BadRequestException(
                    "name", "name differs from the name in the path", "'" + name + "'");
        }
        @Nullable Object[] values = new Object[components.length];
        for (int i = 0; i < values.length; i++) {
            String field = components[i].getName();
            values[i] = field.equals("name") ? name : parsers.get(i).parse(body, field);
        }
        body.rejectUnknownFields();
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof IllegalArgumentException invalid) {
                throw new BadRequestException("INVALID", String.valueOf(invalid.getMessage()), "");
            }
            throw new IllegalStateException(e);
        }
    }
}
