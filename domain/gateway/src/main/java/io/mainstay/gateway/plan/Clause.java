package io.mainstay.gateway.plan;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/// A predicate or filter as declared: `Path=/orders/**`, or a name with named arguments.
///
/// @param name the predicate or filter name, as in Spring Cloud Gateway
/// @param args the arguments in order; positional ones have a [#positionalKey]
public record Clause(String name, SequencedMap<String, String> args) {

    private static final String POSITIONAL_PREFIX = "_genkey_";

    public Clause {
        args = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(args));
    }

    /// Returns the key of the positional argument with this 0-based index.
    public static String positionalKey(int index) {
        return POSITIONAL_PREFIX + index;
    }

    public static boolean isPositional(String key) {
        return key.startsWith(POSITIONAL_PREFIX);
    }

    /// Parses the short form `Name=a,b`. Arguments are separated by commas, and empty ones are
    /// ignored.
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

    /// Formats the clause, in the short form if all arguments are positional.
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
