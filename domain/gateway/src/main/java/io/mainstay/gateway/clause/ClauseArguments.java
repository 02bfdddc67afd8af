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

/// The arguments of one clause by their names, whether they were given by name or by place. Names
/// are compared as Spring does: `first-backoff` is `firstBackoff`. What nobody asks for is refused
/// in the end by [#rejectUnknown].
public final class ClauseArguments {

    private final String clause;
    private final SequencedMap<String, String> arguments;
    private final Set<String> readNames = new LinkedHashSet<>();

    private ClauseArguments(String clause, SequencedMap<String, String> arguments) {
        this.clause = clause;
        this.arguments = arguments;
    }

    /// @param positionalNames names of those that are given by place
    /// @throws BadClauseException if there are more of them than names
    public static ClauseArguments of(Clause clause, String... positionalNames) throws BadClauseException {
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
                        .formatted(clause.name(), String.join(", ", positionalNames), clause.text());
    }

    /// A clause whose arguments are one list, whatever they are called.
    public static List<String> list(Clause clause) throws BadClauseException {
        List<String> values = new ArrayList<>(clause.args().values());
        if (values.isEmpty()) {
            throw new BadClauseException(clause.name() + " needs at least one argument");
        }
        return values;
    }

    /// Lower case without `-` and `_`; `statuses[0]` stays a part of `statuses`.
    private static String normalize(String name) {
        return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }

    public @Nullable String text(String name) {
        readNames.add(name);
        String value = arguments.get(normalize(name));
        return value == null || value.isBlank() ? null : value.strip();
    }

    /// Whether an argument is written, even if it is empty.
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

    /// A name of a header field.
    public String requiredHeaderName(String name) throws BadClauseException {
        String value = required(name);
        if (!io.mainstay.gateway.http.HeaderFields.isValidName(value)) {
            throw invalid(name, value, "a header name (letters, digits and -)");
        }
        return value;
    }

    /// One value with commas, or many as `name[0]`, `name[1]`.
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

    public long number(String name, long defaultValue, long min, long max) throws BadClauseException {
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
            // Refused below, as one out of range.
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
            // Refused below, as one out of range.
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

    /// Milliseconds: `250ms`, `5s`, `PT5S`, or a plain number.
    public long durationMs(String name, long defaultValue) throws BadClauseException {
        String value = text(name);
        return value == null ? defaultValue : QuantityParser.durationMs(clause + "'s " + name, value);
    }

    /// Bytes: `5MB`, `500KB`, or a plain number.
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

    /// To be called when every argument that means something was asked for.
    public void rejectUnknown() throws BadClauseException {
        for (String name : arguments.keySet()) {
            String baseName = name.replaceAll("\\[.*", "");
            if (readNames.stream().map(ClauseArguments::normalize).noneMatch(baseName::equals)) {
                throw new BadClauseException(
                        "%s has no argument '%s', allowed: %s"
                                .formatted(
                                        clause,
                                        name,
                                        readNames.isEmpty() ? "none" : String.join(", ", readNames)));
            }
        }
    }
}
