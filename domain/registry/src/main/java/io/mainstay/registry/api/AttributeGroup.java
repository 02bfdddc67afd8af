package io.mainstay.registry.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads and writes the instance attributes below a prefix. Empty strings, zeros and `false` are
/// not stored. The admin API can set any attribute, so a malformed value reads as absent.
record AttributeGroup(Map<String, String> attributes, String prefix) {
    AttributeGroup group(String name) {
        return new AttributeGroup(attributes, prefix + name + ".");
    }

    String string(String name) {
        return attributes.getOrDefault(prefix + name, "");
    }

    boolean flag(String name) {
        return string(name).equals("true");
    }

    long number(String name) {
        String value = string(name);
        try {
            return value.isEmpty() ? 0 : Math.max(0, Long.parseLong(value));
        } catch (NumberFormatException malformed) {
            return 0;
        }
    }

    int intValue(String name) {
        return (int) Math.min(number(name), Integer.MAX_VALUE);
    }

    List<String> list(String name) {
        List<String> values = new ArrayList<>();
        while (attributes.get(prefix + name + "." + values.size()) instanceof String value) {
            values.add(value);
        }
        return values;
    }

    Map<String, String> map(String name) {
        String start = prefix + name + ".";
        Map<String, String> entries = new TreeMap<>();
        attributes.forEach(
                (key, value) -> {
                    if (key.startsWith(start)) {
                        entries.put(key.substring(start.length()), value);
                    }
                });
        return entries;
    }

    void put(String name, String value) {
        if (!value.isEmpty()) {
            attributes.put(prefix + name, value);
        }
    }

    void put(String name, long value) {
        put(name, value == 0 ? "" : Long.toString(value));
    }

    void put(String name, boolean value) {
        put(name, value ? "true" : "");
    }

    void put(String name, List<String> values) {
        for (int i = 0; i < values.size(); i++) {
            attributes.put(prefix + name + "." + i, values.get(i));
        }
    }

    void put(String name, Map<String, String> entries) {
        entries.forEach((key, value) -> attributes.put(prefix + name + "." + key, value));
    }
}
