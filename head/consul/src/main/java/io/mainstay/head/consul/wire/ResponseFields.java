package io.mainstay.head.consul.wire;

import com.fasterxml.jackson.annotation.JsonValue;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/// A JSON object of a response with a fixed set of fields, on which [FilterExpression]s are evaluated.
public final class ResponseFields {
    private final Map<String, @Nullable Object> values = new LinkedHashMap<>();
    private Map<String, Object> omitted = Map.of();

    public ResponseFields with(String name, @Nullable Object value) {
        values.put(name, value);
        return this;
    }

    /// Adds a field that is not sent while it is empty or false.
    public ResponseFields withOptional(String name, Object value) {
        if (!value.equals("") && !value.equals(false) && !value.equals(Map.of())) {
            return with(name, value);
        }
        omitted = new HashMap<>(omitted);
        omitted.put(name, value);
        return this;
    }

    public ResponseFields withIndexes(long createIndex, long modifyIndex) {
        return with("CreateIndex", createIndex).with("ModifyIndex", modifyIndex);
    }

    @Nullable Object find(String name) {
        return values.containsKey(name) ? values.get(name) : omitted.get(name);
    }

    @JsonValue
    public Map<String, @Nullable Object> values() {
        return values;
    }
}
