package io.mainstay.server.golden;

import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.messaging.message.StoredMessage;

import tools.jackson.databind.JsonNode;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.security.Key;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Describes decoded values as JSON, and lists the features of a format that samples must cover.
///
/// A record is an object whose `@` is its class name; an enum constant is `Enum.NAME`. A feature is
/// a record (`Open`), a record's field (`Open.queue`) or an enum constant.
final class ValueDescriber {

    private static final String CLASS = "@";

    private ValueDescriber() {}

    static JsonNode of(Object value) {
        // Parsed from text, so that numbers have the node types that they have in a file.
        return GoldenSample.JSON.readTree(GoldenSample.JSON.writeValueAsString(plain(value)));
    }

    private static Object plain(Object value) {
        return switch (value) {
            case null -> null;
            case Number _, Boolean _, String _ -> value;
            case Enum<?> constant -> name(constant);
            case byte[] bytes -> GoldenSample.hex(ByteBuffer.wrap(bytes));
            case ByteBuffer bytes -> GoldenSample.hex(bytes);
            case StoredMessage message -> GoldenSample.hex(message.bytes());
            case X509Certificate certificate -> certificate.getSerialNumber().toString();
            case DocumentContent content -> content.text();
            case Key key -> key.getAlgorithm();
            case Record record -> fields(record);
            case Set<?> set ->
                    plain(set.stream().sorted(Comparator.comparing(String::valueOf)).toList());
            case Collection<?> all -> all.stream().map(ValueDescriber::plain).toList();
            case Map<?, ?> map -> {
                Map<String, Object> sorted = new TreeMap<>();
                map.forEach((key, each) -> sorted.put(String.valueOf(plain(key)), plain(each)));
                yield sorted.entrySet().stream()
                        .map(entry -> Arrays.asList(entry.getKey(), entry.getValue()))
                        .toList();
            }
            case Object array when array.getClass().isArray() -> {
                List<Object> all = new ArrayList<>();
                for (int i = 0; i < Array.getLength(array); i++) {
                    all.add(plain(Array.get(array, i)));
                }
                yield all;
            }
            default -> value.toString();
        };
    }

    private static Map<String, Object> fields(Record record) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(CLASS, record.getClass().getSimpleName());
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            Method accessor = component.getAccessor();
            accessor.setAccessible(true);
            try {
                fields.put(component.getName(), plain(accessor.invoke(record)));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
        return fields;
    }

    private static String name(Enum<?> constant) {
        return constant.getDeclaringClass().getSimpleName() + "." + constant.name();
    }

    /// Whether `decoded` has everything that was recorded. Records may have gained fields since.
    static boolean matches(JsonNode recorded, JsonNode decoded) {
        if (recorded.isObject()) {
            return recorded.properties().stream()
                    .allMatch(field -> matches(field.getValue(), decoded.path(field.getKey())));
        }
        if (recorded.isArray() && decoded.isArray() && recorded.size() == decoded.size()) {
            for (int i = 0; i < recorded.size(); i++) {
                if (!matches(recorded.get(i), decoded.get(i))) {
                    return false;
                }
            }
            return true;
        }
        return recorded.equals(decoded);
    }

    /// Returns the features of a value, and variants such as `Get.autoAck=true` or
    /// `Got.delivery=null`.
    static Set<String> features(JsonNode value) {
        Set<String> found = new TreeSet<>();
        if (value.isString() && value.asString().matches("\\w+\\.[A-Z][A-Z_0-9]*")) {
            found.add(value.asString());
        }
        if (value.has(CLASS)) {
            String record = value.get(CLASS).asString();
            found.add(record);
            for (Map.Entry<String, JsonNode> field : value.properties()) {
                JsonNode content = field.getValue();
                String name = record + "." + field.getKey();
                found.add(name);
                boolean flagOrNull = content.isBoolean() || content.isNull();
                boolean empty = content.isArray() && content.isEmpty();
                found.add(name + "=" + (flagOrNull || empty ? content : "set"));
            }
        }
        value.forEach(child -> found.addAll(features(child)));
        return found;
    }

    /// Returns every feature that a value of this type can have.
    static Set<String> features(Type type, Set<String> exempt) {
        Set<String> found = new TreeSet<>();
        collect(type, exempt, new HashSet<>(), found);
        found.removeAll(exempt);
        return found;
    }

    private static void collect(Type type, Set<String> exempt, Set<Type> seen, Set<String> found) {
        if (type instanceof ParameterizedType generic) {
            for (Type argument : generic.getActualTypeArguments()) {
                collect(argument, exempt, seen, found);
            }
        }
        if (!(type instanceof Class<?> raw)
                || !seen.add(raw)
                || !raw.getName().startsWith("io.mainstay.")
                || exempt.contains(raw.getSimpleName())) {
            return;
        }
        if (raw.isEnum()) {
            for (Object constant : raw.getEnumConstants()) {
                found.add(name((Enum<?>) constant));
            }
        } else if (raw.isSealed()) {
            for (Class<?> permitted : raw.getPermittedSubclasses()) {
                collect(permitted, exempt, seen, found);
            }
        } else if (raw.isRecord()) {
            found.add(raw.getSimpleName());
            for (RecordComponent component : raw.getRecordComponents()) {
                String field = raw.getSimpleName() + "." + component.getName();
                if (!exempt.contains(field)) {
                    found.add(field);
                    collect(component.getGenericType(), exempt, seen, found);
                }
            }
        }
    }
}
