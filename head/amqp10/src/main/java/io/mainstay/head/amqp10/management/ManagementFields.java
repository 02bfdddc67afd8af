package io.mainstay.head.amqp10.management;

import io.mainstay.head.amqp10.message.FieldValues;
import io.mainstay.head.amqp10.message.NodeAddress;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// The named values in a management request's body, path or query.
record ManagementFields(Map<?, ?> values) {

    static ManagementFields of(@Nullable Object body, String... allowed) throws Amqp10Exception {
        if (!(body instanceof Map<?, ?> map)) {
            throw Amqp10Exception.invalidField("The request body must be a map");
        }
        for (Object name : map.keySet()) {
            if (!Arrays.asList(allowed).contains(name)) {
                throw Amqp10Exception.invalidField(
                        "Unknown field '%s' (allowed: %s)"
                                .formatted(name, String.join(", ", allowed)));
            }
        }
        return new ManagementFields(map);
    }

    /// Parses percent-encoded `name=value` pairs.
    static ManagementFields parse(String pairs, String separator, String... allowed)
            throws Amqp10Exception {
        Map<String, String> map = new HashMap<>();
        for (String pair : pairs.split(separator, -1)) {
            String[] parts = pair.split("=", 2);
            map.put(parts[0], parts.length == 2 ? NodeAddress.decode(parts[1]) : "");
        }
        return of(map, allowed);
    }

    boolean has(String name) {
        return values.get(name) != null;
    }

    String text(String name) throws Amqp10Exception {
        return NodeAddress.checkLength(require(name, String.class));
    }

    boolean flag(String name, boolean defaultValue) throws Amqp10Exception {
        return has(name) ? require(name, Boolean.class) : defaultValue;
    }

    FieldTable arguments() throws Amqp10Exception {
        if (!has("arguments")) {
            return FieldTable.EMPTY;
        }
        if (FieldValues.toField(values.get("arguments")) instanceof FieldTable table) {
            return table;
        }
        throw Amqp10Exception.invalidField(
                "Field 'arguments' must be a map that AMQP 0-9-1 can represent");
    }

    private <T> T require(String name, Class<T> type) throws Amqp10Exception {
        Object value = values.get(name);
        if (value == null || !type.isInstance(value)) {
            throw Amqp10Exception.invalidField(
                    "Field '%s' must be a %s".formatted(name, type.getSimpleName()));
        }
        return type.cast(value);
    }
}
