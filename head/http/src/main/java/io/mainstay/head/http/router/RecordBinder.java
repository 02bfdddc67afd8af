package io.mainstay.head.http.router;

import io.mainstay.common.Check;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;

/// Creates a record from a request body that has a field for each component.
///
/// A `String` or a number is required unless it is `@Nullable` or has a [Default], and a required
/// `String` may not be blank. A number may have a [Range]. An absent `boolean` is false. An absent
/// `List<String>` is empty unless it is `@Nullable`, and an absent `Map<String, String>` or `ObjectNode`
/// is empty. The constructor rejects invalid values with an [IllegalArgumentException].
public final class RecordBinder<V extends Record> {

    private interface FieldParser {
        @Nullable Object parse(JsonRequestBody body, String name) throws BadRequestException;
    }

    private static final ClassValue<RecordBinder<?>> BINDERS =
            new ClassValue<>() {
                @Override
                protected RecordBinder<?> computeValue(Class<?> type) {
                    return new RecordBinder<>(type.asSubclass(Record.class));
                }
            };

    private final RecordComponent[] components;
    private final List<FieldParser> parsers;
    private final Constructor<V> constructor;

    /// Fails a check if a component has another type.
    private RecordBinder(Class<V> type) {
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

    /// Binds a body with the cached binder of its type.
    public static <V extends Record> V bind(Class<V> type, JsonRequestBody body)
            throws BadRequestException {
        return type.cast(BINDERS.get(type).create(body));
    }

    private static FieldParser parserOf(RecordComponent component) {
        Default absent = component.getAnnotation(Default.class);
        return switch (component.getGenericType().getTypeName()) {
            case "java.lang.String" -> {
                if (absent != null) {
                    yield (body, name) -> body.string(name, absent.text());
                }
                yield isNullable(component)
                        ? JsonRequestBody::string
                        : JsonRequestBody::requiredString;
            }
            case "int", "java.lang.Integer" ->
                    numberParser(component, Integer.MIN_VALUE, Integer.MAX_VALUE, Math::toIntExact);
            case "long", "java.lang.Long" ->
                    numberParser(component, Long.MIN_VALUE, Long.MAX_VALUE, Long::valueOf);
            case "boolean" ->
                    (body, name) -> body.booleanValue(name, absent != null && absent.flag());
            case "java.util.List<java.lang.String>" ->
                    isNullable(component)
                            ? JsonRequestBody::stringList
                            : (body, name) ->
                                    Objects.requireNonNullElse(body.stringList(name), List.of());
            case "java.util.Map<java.lang.String, java.lang.String>" -> JsonRequestBody::stringMap;
            case "tools.jackson.databind.node.ObjectNode" -> JsonRequestBody::object;
            default ->
                    throw new Check.InvariantViolation(
                            "a request body cannot have the field " + component);
        };
    }

    private static boolean isNullable(RecordComponent component) {
        return component.getAnnotatedType().isAnnotationPresent(Nullable.class);
    }

    private static FieldParser numberParser(
            RecordComponent component, long typeMin, long typeMax, LongFunction<Object> box) {
        Range range = component.getAnnotation(Range.class);
        long min = range == null ? typeMin : Math.max(typeMin, range.min());
        long max = range == null ? typeMax : Math.min(typeMax, range.max());
        Default absent = component.getAnnotation(Default.class);
        if (absent != null) {
            return (body, name) -> box.apply(body.longValue(name, min, max, absent.number()));
        }
        boolean isRequired = !isNullable(component);
        return (body, name) -> {
            Long value = number(body, name, min, max);
            if (value == null && isRequired) {
                throw new BadRequestException(name, name + " is missing", min + " to " + max);
            }
            return value == null ? null : box.apply(value);
        };
    }

    /// Returns `null` if the field is absent or null, which only then gives two different defaults.
    private static @Nullable Long number(JsonRequestBody body, String name, long min, long max)
            throws BadRequestException {
        long value = body.longValue(name, min, max, 0);
        return value == body.longValue(name, min, max, 1) ? Long.valueOf(value) : null;
    }

    private V create(JsonRequestBody body) throws BadRequestException {
        @Nullable Object[] values = new Object[components.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = parsers.get(i).parse(body, components[i].getName());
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
