package io.mainstay.gateway.plan;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/// A predicate or a filter as it was written: `Path=/orders/**`, or a name with named arguments.
///
/// @param name as in Spring Cloud Gateway's catalogue
/// @param args in their order; those without a name are [#positionalKey]
public record Clause(String name, SequencedMap<String, String> args) {

    private static final String POSITIONAL_PREFIX = "_genkey_";

    public Clause {
        args = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(args));
    }

    /// The key of an argument that has a place and no name, counted from 0.
    public static String positionalKey(int index) {
        return POSITIONAL_PREFIX + index;
    }

    public static boolean isPositional(String key) {
        return key.startsWith(POSITIONAL_PREFIX);
    }

    /// What `Name=a,b` means: parts are separated by commas, and empty ones do not count.
    public static Clause of(String text) {
        int equals = text.indexOf('=');
        LinkedHashMap<String, String> args = new LinkedHashMap<>();
        if (equals >= 0) {
            for (String part : text.substring(equals + 1).split(",")) {
                String value = part.strip();
                if (!value.isEmpty()) {
                    args.put(positionalKey(args.size()), value);
                }
            }
        }
        return new Clause((equals < 0 ? text : text.substring(0, equals)).strip(), args);
    }

    /// In the short form where that says the same.
    public String text() {
        if (args.isEmpty()) {
            return name;
        }
        boolean isShort = args.keySet().stream().allMatch(Clause::isPositional);
        return name
                + "="
                + args.entrySet().stream()
                        .map(arg -> isShort ? arg.getValue() : named(arg))
                        .collect(Collectors.joining(isShort ? "," : ", "));
    }

    private static String named(Map.Entry<String, String> arg) {
        return arg.getKey() + ": " + arg.getValue();
    }

    @Override
    public String toString() {
        return text();
    }
}
