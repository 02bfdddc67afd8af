package io.mainstay.gateway.clause;

import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// Reads the named and positional arguments of one clause (a predicate or filter as declared in a
/// route) by name. Names are relaxed as in Spring: `first-backoff` equals `firstBackoff`. Finally,
/// [#rejectUnknown] rejects every argument that was never read.
public final class ClauseArguments {

    private final String clause;
    private final SequencedMap<String, String> arguments;
    private final Set<String> readNames = new LinkedHashSet<>();

    private ClauseArguments(String clause, SequencedMap<String, String> arguments) {
        this.clause = clause;
        this.arguments = arguments;
    }

    /// @param positionalNames the names of the positional arguments, in order
    /// @throws BadClauseException if the clause has more positional arguments than that
    public static ClauseArguments of(Clause clause, String... positionalNames)
            throws BadClauseException {
        SequencedMap<String, String> arguments = new LinkedHashMap<>();
        int position = 0;
        for (Map.Entry<String, String> arg : clause.args().entrySet()) {
            String name = arg.getKey();
            if (Clause.isPositional(name)) {
                if (position == positionalNames.length) {
                    throw new BadClauseException(tooManyArgumentsMessage(clause, positionalNames));
                }
                name = positionalNames[position++];
            }
            arguments.put(normalize(name), arg.getValue());
        }
        return new ClauseArguments(clause.name(), arguments);
    }

    private static String tooManyArgumentsMessage(Clause clause, String... positionalNames) {
        return positionalNames.length == 0
                ? clause.name() + " takes no arguments, but has " + clause.text()
                : "%s takes the arguments %s, but '%s' has more. Commas separate arguments: for a value that contains a comma, use the long form with name and args"
                        .formatted(
                                clause.name(), String.join(", ", positionalNames), clause.text());
    }

    /// Returns all argument values as one list, ignoring their names.
    public static List<String> list(Clause clause) throws BadClauseException {
        List<String> values = new ArrayList<>(clause.args().values());
        if (values.isEmpty()) {
            throw new BadClauseException(clause.name() + " needs at least one argument");
        }
        return values;
    }

    /// Converts to lower case and removes `-` and `_`. `statuses[0]` remains an element of
    /// `statuses`.
    private static String normalize(String name) {
        return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }

    public @Nullable String text(String name) {
        readNames.add(name);
        String value = arguments.get(normalize(name));
        return value == null || value.isBlank() ? null : value.strip();
    }

    /// Returns whether the argument is present, even with an empty value.
    public boolean has(String name) {
        return arguments.containsKey(normalize(name));
    }

    public String text(String name, String defaultValue) {
        String value = text(name);
        return value == null ? defaultValue : value;
    }

    public String required(String name) throws BadClauseException {
        String value = text(name);
        if (value == null) {
            throw new BadClauseException(clause + " requires the argument " + name);
        }
        return value;
    }

    /// Returns a required argument that must be a valid header name.
    public String requiredHeaderName(String name) throws BadClauseException {
        String value = required(name);
        if (!io.mainstay.gateway.http.HeaderFields.isValidName(value)) {
            throw invalid(name, value, "a header name (letters, digits and -)");
        }
        return value;
    }

    /// Returns a list, given either comma-separated or as `name[0]`, `name[1]`.
    public List<String> texts(String name) {
        readNames.add(name);
        List<String> values = new ArrayList<>();
        String normalized = normalize(name);
        arguments.forEach(
                (key, value) -> {
                    if (key.equals(normalized) || key.startsWith(normalized + "[")) {
                        for (String part : value.split(",")) {
                            if (!part.isBlank()) {
                                values.add(part.strip());
                            }
                        }
                    }
                });
        return values;
    }

    public long number(String name, long defaultValue, long min, long max)
            throws BadClauseException {
        String value = text(name);
        if (value == null) {
            return defaultValue;
        }
        try {
            long number = Long.parseLong(value);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // Rejected below, like a value that is out of range.
        }
        throw invalid(name, value, min + " to " + max);
    }

    public double ratio(String name, double defaultValue) throws BadClauseException {
        String value = text(name);
        if (value == null) {
            return defaultValue;
        }
        try {
            double number = Double.parseDouble(value);
            if (number >= 0 && number <= 1) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // Rejected below, like a value that is out of range.
        }
        throw invalid(name, value, "0 to 1");
    }

    public boolean flag(String name, boolean defaultValue) throws BadClauseException {
        String value = text(name);
        if (value == null) {
            return defaultValue;
        }
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> true;
            case "false", "no", "off", "0" -> false;
            default -> throw invalid(name, value, "true or false");
        };
    }

    /// Returns a duration in milliseconds. Accepts `250ms`, `5s`, `PT5S` or a plain number.
    public long durationMs(String name, long defaultValue) throws BadClauseException {
        String value = text(name);
        return value == null
                ? defaultValue
                : QuantityParser.durationMs(clause + "'s " + name, value);
    }

    public long durationMs(String name, long defaultValue, long minMs, long maxMs)
            throws BadClauseException {
        long value = durationMs(name, defaultValue);
        if (value < minMs || value > maxMs) {
            throw invalid(name, text(name, ""), minMs + "ms to " + maxMs / 1_000 + "s");
        }
        return value;
    }

    /// Returns a size in bytes. Accepts `5MB`, `500KB` or a plain number.
    public long bytes(String name, long defaultValue) throws BadClauseException {
        String value = text(name);
        return value == null ? defaultValue : QuantityParser.bytes(clause + "'s " + name, value);
    }

    public @Nullable Pattern pattern(String name) throws BadClauseException {
        String value = text(name);
        return value == null ? null : pattern(clause + "'s " + name, value);
    }

    public static Pattern pattern(String label, String value) throws BadClauseException {
        try {
            return Pattern.compile(value);
        } catch (PatternSyntaxException e) {
            throw new BadClauseException(
                    "%s is '%s', which is not a valid regular expression: %s"
                            .formatted(label, value, e.getDescription()));
        }
    }

    public BadClauseException invalid(String name, String value, String allowed) {
        return new BadClauseException(
                "%s's %s is '%s', allowed: %s".formatted(clause, name, value, allowed));
    }

    /// Rejects arguments that were not read. Call it after reading all supported ones.
    public void rejectUnknown() throws BadClauseException {
        for (String name : arguments.keySet()) {
            String baseName = name.replaceAll("\\[.*", "");
            if (readNames.stream().map(ClauseArguments::normalize).noneMatch(baseName::equals)) {
                throw new BadClauseException(
                        "%s has no argument '%s', allowed: %s"
                                .formatted(
                                        clause,
                                        name,
                                        readNames.isEmpty()
                                                ? "none"
                                                : String.join(", ", readNames)));
            }
        }
    }
}
