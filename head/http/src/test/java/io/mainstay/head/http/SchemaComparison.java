package io.mainstay.head.http;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Compares a response record with an OpenAPI schema in both directions: field names, types, enum
/// constants, and which fields can be absent or null.
final class SchemaComparison {

    private static final Map<Class<?>, String> SCALARS =
            Map.of(
                    String.class,
                    "string",
                    int.class,
                    "integer",
                    Integer.class,
                    "integer",
                    long.class,
                    "integer",
                    Long.class,
                    "integer",
                    double.class,
                    "number",
                    Double.class,
                    "number",
                    Number.class,
                    "number",
                    boolean.class,
                    "boolean",
                    Boolean.class,
                    "boolean");

    private final JsonNode document;
    private final List<String> differences = new ArrayList<>();

    /// A JSON field of a record.
    ///
    /// @param item the value of the record's type parameter, if it has one
    private record Field(
            AnnotatedType type, @Nullable Class<?> item, boolean required, boolean nullable) {}

    private SchemaComparison(JsonNode document) {
        this.document = document;
    }

    /// Returns one line per difference, which starts with `prefix`, the field's path and a colon.
    ///
    /// @param item the value of the record's type parameter, if it has one
    static List<String> compare(
            JsonNode document,
            String prefix,
            Class<?> record,
            @Nullable Class<?> item,
            JsonNode schema) {
        SchemaComparison comparison = new SchemaComparison(document);
        comparison.compareRecord(prefix, record, item, schema);
        return comparison.differences;
    }

    private void compareRecord(
            String path, Class<?> record, @Nullable Class<?> item, JsonNode schema) {
        Map<String, Field> fields = new TreeMap<>();
        boolean open = collectFields(record, item, true, fields);
        Map<String, JsonNode> properties = new TreeMap<>();
        Set<String> required = new HashSet<>();
        collectProperties(schema, properties, required);

        fields.forEach(
                (name, field) -> {
                    JsonNode property = properties.remove(name);
                    if (property == null) {
                        differences.add(path + "." + name + ": missing in the schema");
                    } else {
                        expect(
                                path + "." + name,
                                "required",
                                field.required(),
                                required.remove(name));
                        compareValue(
                                path + "." + name,
                                field.type(),
                                field.item(),
                                field.nullable(),
                                property);
                    }
                });
        for (String name : properties.keySet()) {
            if (!open || required.contains(name)) {
                differences.add(path + "." + name + ": missing in " + record.getSimpleName());
            }
        }
    }

    /// Returns whether the record also writes fields that are known only at run time.
    private static boolean collectFields(
            Class<?> record, @Nullable Class<?> item, boolean present, Map<String, Field> fields) {
        boolean open = false;
        for (RecordComponent component : record.getRecordComponents()) {
            Method accessor = component.getAccessor();
            boolean nullable = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
            boolean writesNull = accessor.isAnnotationPresent(JsonInclude.class);
            if (accessor.isAnnotationPresent(JsonAnyGetter.class)) {
                open = true;
            } else if (accessor.isAnnotationPresent(JsonUnwrapped.class)) {
                Class<?> argument =
                        component.getGenericType() instanceof ParameterizedType generic
                                ? (Class<?>) generic.getActualTypeArguments()[0]
                                : null;
                open |= collectFields(component.getType(), argument, present && !nullable, fields);
            } else {
                fields.put(
                        component.getName(),
                        new Field(
                                component.getAnnotatedType(),
                                item,
                                present && (!nullable || writesNull),
                                nullable && writesNull));
            }
        }
        return open;
    }

    private void collectProperties(
            JsonNode reference, Map<String, JsonNode> properties, Set<String> required) {
        JsonNode schema = resolve(reference);
        schema.path("properties")
                .properties()
                .forEach(property -> properties.put(property.getKey(), property.getValue()));
        required.addAll(strings(schema.path("required")));
        schema.path("allOf").forEach(part -> collectProperties(part, properties, required));
    }

    private void compareValue(
            String path,
            AnnotatedType type,
            @Nullable Class<?> item,
            boolean nullable,
            JsonNode reference) {
        JsonNode schema = resolve(reference);
        Class<?> raw = rawClass(type.getType(), item);
        if (raw == Object.class) {
            expect(path, "any value", true, schema.isMissingNode());
            return;
        }
        Set<String> types = new TreeSet<>(Set.of(jsonType(raw)));
        if (nullable) {
            types.add("null");
        }
        expect(path, "type", types, types(schema));
        if (raw.isRecord()) {
            compareRecord(path, raw, null, schema);
        } else if (raw.isEnum()) {
            Set<String> constants = new TreeSet<>();
            Arrays.stream(raw.getEnumConstants()).forEach(each -> constants.add(each.toString()));
            expect(path, "enum", constants, strings(schema.path("enum")));
        } else if (type instanceof AnnotatedParameterizedType generic) {
            AnnotatedType element = List.of(generic.getAnnotatedActualTypeArguments()).getLast();
            compareValue(
                    path + "[]",
                    element,
                    item,
                    element.isAnnotationPresent(Nullable.class),
                    schema.path(raw == List.class ? "items" : "additionalProperties"));
        }
    }

    private static Class<?> rawClass(Type type, @Nullable Class<?> item) {
        return switch (type) {
            case Class<?> plain -> plain;
            case ParameterizedType generic -> (Class<?>) generic.getRawType();
            default -> item;
        };
    }

    private static String jsonType(Class<?> type) {
        if (type.isRecord() || type == Map.class) {
            return "object";
        }
        if (type == List.class) {
            return "array";
        }
        return type.isEnum() ? "string" : SCALARS.getOrDefault(type, type.getName());
    }

    private static Set<String> types(JsonNode schema) {
        if (schema.has("type")) {
            return strings(schema.get("type"));
        }
        return schema.has("enum")
                ? Set.of("string")
                : schema.has("allOf") ? Set.of("object") : Set.of();
    }

    /// Returns a string, or the strings of an array.
    private static Set<String> strings(JsonNode value) {
        Set<String> strings = new TreeSet<>();
        if (value.isString()) {
            strings.add(value.stringValue());
        }
        value.forEach(each -> strings.add(each.asString()));
        return strings;
    }

    private JsonNode resolve(JsonNode schema) {
        return schema.has("$ref")
                ? document.at(schema.get("$ref").asString().substring(1))
                : schema;
    }

    private void expect(String path, String what, Object inRecord, Object inSchema) {
        if (!inRecord.equals(inSchema)) {
            differences.add(
                    "%s: %s is %s in the record, %s in the schema"
                            .formatted(path, what, inRecord, inSchema));
        }
    }
}
