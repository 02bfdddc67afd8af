package io.mainstay.gateway.file;

import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.configuration.properties.PropertyLimits;
import io.mainstay.gateway.clause.BadClauseException;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Resolves `${NAME}` and `${NAME:default}` as Spring does: from the caller's variables, then from
/// the file itself. Depth and total work are bounded.
final class PlaceholderResolver {

    private static final int MAX_DEPTH = 20;

    /// The limit for the whole file. Values that each reference the next one twice grow
    /// exponentially.
    private static final long MAX_EXPANDED_CHARS = RouteFileLimits.MAX_CHARS / 2;

    private static final Pattern NAMED_GROUP = Pattern.compile("\\(\\?<([A-Za-z][A-Za-z0-9]*)>");
    private static final Pattern MAVEN_TOKEN = Pattern.compile("(?<!\\w)@([A-Za-z][\\w.-]*)@");
    private static final Pattern CANONICAL = Pattern.compile("[a-z0-9.-]+");

    private final Map<String, String> variables;
    private final Map<String, String> fileValues = new HashMap<>();
    private final Map<String, String> relaxed = new HashMap<>();

    /// The names of all regex groups in the file. `${segment}` in a `RewritePath` replacement
    /// refers to such a group.
    private final Set<String> namedGroups = new HashSet<>();

    private long expandedChars;

    PlaceholderResolver(Map<String, String> variables, List<List<PropertyEntry>> documents) {
        this.variables = variables;
        for (List<PropertyEntry> document : documents) {
            for (PropertyEntry entry : document) {
                fileValues.put(entry.key(), entry.value());
                if (entry.key().indexOf('[') < 0) {
                    relaxed.put(PropertyNode.uniform(entry.key()), entry.value());
                }
                NAMED_GROUP
                        .matcher(entry.value())
                        .results()
                        .forEach(g -> namedGroups.add(g.group(1)));
            }
        }
    }

    /// @throws BadClauseException if a name has no value
    String resolve(String text) throws BadClauseException {
        return resolve(text, 0, namedGroups);
    }

    /// Resolves a credential, in which no placeholder may remain.
    String resolveAll(String text) throws BadClauseException {
        return resolve(text, 0, Set.of());
    }

    /// Replaces `@name@`, which Maven's resource filtering would have replaced.
    String resolveMavenTokens(String text) throws BadClauseException {
        Matcher tokens = MAVEN_TOKEN.matcher(text);
        StringBuilder resolved = new StringBuilder();
        while (tokens.find()) {
            String value = variables.get(tokens.group(1));
            if (value == null) {
                throw new BadClauseException(
                        "%s is a Maven resource filtering token: provide a value with --set %s=..."
                                .formatted(tokens.group(), tokens.group(1)));
            }
            charge(value);
            tokens.appendReplacement(resolved, Matcher.quoteReplacement(value));
        }
        return tokens.appendTail(resolved).toString();
    }

    private void charge(String text) throws BadClauseException {
        expandedChars += PropertyLimits.chars(text) + 16;
        if (expandedChars > MAX_EXPANDED_CHARS) {
            throw new BadClauseException(
                    "placeholders expand to more than %d characters".formatted(MAX_EXPANDED_CHARS));
        }
    }

    private String resolve(String text, int depth, Set<String> preserved)
            throws BadClauseException {
        if (depth > 0) {
            charge(text);
        }
        int open = text.indexOf("${");
        if (open < 0) {
            return text;
        }
        if (depth > MAX_DEPTH) {
            throw new BadClauseException(
                    "a placeholder refers to itself, or is nested more than %d levels deep"
                            .formatted(MAX_DEPTH));
        }
        StringBuilder resolved = new StringBuilder();
        int from = 0;
        while (open >= 0) {
            int close = closingBrace(text, open + 2);
            if (close < 0) {
                break;
            }
            if (open > from && text.charAt(open - 1) == '\\') {
                resolved.append(text, from, open - 1).append(text, open, close + 1);
            } else {
                resolved.append(text, from, open);
                resolved.append(value(text.substring(open + 2, close), depth, preserved));
            }
            from = close + 1;
            open = text.indexOf("${", from);
        }
        return resolved.append(text, from, text.length()).toString();
    }

    private static int closingBrace(String text, int from) {
        int depth = 1;
        for (int i = from; i < text.length(); i++) {
            depth += text.charAt(i) == '{' ? 1 : text.charAt(i) == '}' ? -1 : 0;
            if (depth == 0) {
                return i;
            }
        }
        return -1;
    }

    /// Finds the colon before the default value, outside of nested placeholders.
    private static int defaultSeparator(String inner) {
        int depth = 0;
        for (int i = 0; i < inner.length(); i++) {
            depth += inner.charAt(i) == '{' ? 1 : inner.charAt(i) == '}' ? -1 : 0;
            if (depth == 0 && inner.charAt(i) == ':') {
                return i;
            }
        }
        return -1;
    }

    private String value(String inner, int depth, Set<String> preserved) throws BadClauseException {
        int colon = defaultSeparator(inner);
        String name = resolve(colon < 0 ? inner : inner.substring(0, colon), depth + 1, preserved);
        String value = lookUp(name);
        if (value == null && colon >= 0) {
            value = inner.substring(colon + 1);
        }
        if (value == null && preserved.contains(name)) {
            return "${" + name + "}";
        }
        if (value == null) {
            throw new BadClauseException(
                    "${%s} has no value: provide one with --set %s=..., or write ${%s:default}"
                            .formatted(name, name, name));
        }
        return resolve(value, depth + 1, preserved);
    }

    /// Returns the caller's value for a name; `books.url` is also found as `BOOKS_URL`.
    @Nullable String variable(String name) {
        String value = variables.get(name);
        if (value != null || name.indexOf('.') < 0) {
            return value;
        }
        String variable = name.toUpperCase(Locale.ROOT).replace('.', '_');
        value = variables.get(variable.replace("-", ""));
        return value != null ? value : variables.get(variable.replace('-', '_'));
    }

    private @Nullable String lookUp(String name) {
        String value = variable(name);
        if (value != null) {
            return value;
        }
        return CANONICAL.matcher(name).matches()
                ? relaxed.get(PropertyNode.uniform(name))
                : fileValues.get(name);
    }
}
