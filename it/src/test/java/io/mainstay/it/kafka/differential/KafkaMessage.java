package io.mainstay.it.kafka.differential;

import org.apache.kafka.common.protocol.Errors;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/// A request, a response or a part of one, with the field names of Kafka's protocol guide.
///
/// A value is a `Long`, `Double`, `Boolean`, `String` (also for bytes, as Latin-1), `Uuid`,
/// [ProduceBatch], `List`, `KafkaMessage` or [#NULL].
record KafkaMessage(Map<String, Object> fields) {

    private enum Absent {
        NULL
    }

    static final Object NULL = Absent.NULL;

    /// Replaces the response if the server closed the connection.
    static final KafkaMessage CLOSED = of("closed", true);

    /// Builds a message from names and values in turn.
    static KafkaMessage of(Object... namesAndValues) {
        return new KafkaMessage(new LinkedHashMap<>()).with(namesAndValues);
    }

    /// Returns a copy with these fields added or replaced.
    KafkaMessage with(Object... namesAndValues) {
        Map<String, Object> copy = new LinkedHashMap<>(fields);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            copy.put((String) namesAndValues[i], widen(namesAndValues[i + 1]));
        }
        return new KafkaMessage(copy);
    }

    static Object widen(Object value) {
        return switch (value) {
            case Double real -> real;
            case Number whole -> whole.longValue();
            case List<?> list -> list.stream().map(KafkaMessage::widen).toList();
            default -> value;
        };
    }

    Object get(String name) {
        return fields.getOrDefault(name, NULL);
    }

    /// Returns -1 if the field is missing.
    long number(String name) {
        return get(name) instanceof Long number ? number : -1;
    }

    /// Returns the values of all fields with this name, at any depth.
    List<Object> all(String name) {
        List<Object> found = new ArrayList<>();
        collect(this, name, found);
        return found;
    }

    /// Returns the first value of [#all], or [#NULL].
    Object first(String name) {
        return all(name).stream().findFirst().orElse(NULL);
    }

    private static void collect(Object value, String name, List<Object> found) {
        if (value instanceof KafkaMessage message) {
            if (message.fields.containsKey(name)) {
                found.add(message.get(name));
            }
            message.fields.values().forEach(inner -> collect(inner, name, found));
        } else if (value instanceof List<?> list) {
            list.forEach(inner -> collect(inner, name, found));
        }
    }

    /// Returns the errors at any depth, without `NONE`.
    List<Errors> errors() {
        return all("error_code").stream()
                .map(code -> Errors.forCode(((Long) code).shortValue()))
                .filter(error -> error != Errors.NONE)
                .toList();
    }

    boolean isSuccess() {
        return !equals(CLOSED) && errors().isEmpty();
    }

    /// Replaces each value that is neither a list nor a message, given the name of its field.
    KafkaMessage map(BiFunction<String, Object, Object> change) {
        Map<String, Object> copy = new LinkedHashMap<>();
        fields.forEach((name, value) -> copy.put(name, map(name, value, change)));
        return new KafkaMessage(copy);
    }

    private static Object map(
            String name, Object value, BiFunction<String, Object, Object> change) {
        return switch (value) {
            case KafkaMessage message -> message.map(change);
            case List<?> list -> list.stream().map(one -> map(name, one, change)).toList();
            default -> change.apply(name, value);
        };
    }

    @Override
    public String toString() {
        return fields.toString();
    }
}
