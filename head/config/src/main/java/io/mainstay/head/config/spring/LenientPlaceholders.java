package io.mainstay.head.config.spring;

import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.head.config.ConfigRequestException;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Resolves `${name}` and `${name:default}` from property sources, never from the node's own
/// environment. A placeholder without a value stays, and so does one after a backslash.
final class LenientPlaceholders {
    private static final int MAX_DEPTH = 40;
    private static final Pattern ESCAPED = Pattern.compile("\\\\{1,2}\\$\\{");

    /// Replaces an escaped `${` while resolving. It starts with a noncharacter.
    private static final String MASK = "\uFFFF{";

    private final Map<String, PropertyEntry> values = new HashMap<>();
    private final ExpansionBudget budget;

    /// @param sources highest precedence first
    LenientPlaceholders(List<FlatPropertySource> sources, ExpansionBudget budget) {
        this.budget = budget;
        sources.forEach(this::addFallback);
    }

    void addFallback(FlatPropertySource source) {
        source.entries().forEach(values::putIfAbsent);
    }

    String resolve(String text) {
        return text.contains("${") ? resolve(text, 0).replace(MASK, "${") : text;
    }

    private String resolve(String raw, int depth) {
        if (depth > MAX_DEPTH) {
            throw new ConfigRequestException(
                    400,
                    "A placeholder refers to itself, or is nested more than %d levels deep"
                            .formatted(MAX_DEPTH));
        }
        budget.charge(raw.length());
        String text = ESCAPED.matcher(raw).replaceAll(MASK);
        StringBuilder resolved = new StringBuilder();
        int from = 0;
        for (int open = text.indexOf("${"); open >= 0; open = text.indexOf("${", from)) {
            int close = indexOutsideBraces(text, '}', open + 2);
            resolved.append(text, from, open);
            if (close < 0) {
                budget.charge(text.length() - open);
                resolved.append("${");
                from = open + 2;
            } else {
                resolved.append(value(text.substring(open + 2, close), depth + 1));
                from = close + 1;
            }
        }
        return resolved.append(text, from, text.length()).toString();
    }

    private String value(String placeholder, int depth) {
        int colon = values.containsKey(placeholder) ? -1 : indexOutsideBraces(placeholder, ':', 0);
        String name = resolve(colon < 0 ? placeholder : placeholder.substring(0, colon), depth);
        PropertyEntry entry = values.get(name.strip());
        if (entry != null) {
            return resolve(entry.value(), depth);
        }
        return colon < 0
                ? "${" + placeholder + "}"
                : resolve(placeholder.substring(colon + 1), depth);
    }

    private static int indexOutsideBraces(String text, char wanted, int from) {
        int open = 0;
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            if (open == 0 && c == wanted) {
                return i;
            }
            open += c == '{' ? 1 : c == '}' ? -1 : 0;
        }
        return -1;
    }
}
