package io.mainstay.head.config.spring;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Writes maps and lists so that YAML 1.1 and 1.2 read the same values. The YAML library knows only
/// 1.2, and would not quote the string `on`.
final class BlockYamlWriter {
    private static final Pattern PLAIN =
            Pattern.compile("(?!(?i:y|n|yes|no|on|off|true|false|null)$)[A-Za-z/][\\w./-]*");

    private final StringBuilder yaml = new StringBuilder();
    private final ExpansionBudget budget;

    private BlockYamlWriter(ExpansionBudget budget) {
        this.budget = budget;
    }

    static String write(Map<String, Object> tree, ExpansionBudget budget) {
        if (tree.isEmpty()) {
            return "{}\n";
        }
        BlockYamlWriter writer = new BlockYamlWriter(budget);
        // Spring gives this key to a document that is not a mapping.
        Object document = tree.size() == 1 ? tree.get("document") : null;
        writer.write(document == null || document instanceof Map ? tree : document, "");
        return writer.yaml.toString();
    }

    private void write(@Nullable Object node, String indent) {
        switch (node) {
            case Map<?, ?> map ->
                    map.forEach(
                            (key, value) -> {
                                indent(indent);
                                writeString(key.toString());
                                yaml.append(
                                        value instanceof Map || value instanceof List
                                                ? ":\n"
                                                : ": ");
                                write(value, value instanceof List ? indent : indent + "  ");
                            });
            case List<?> list ->
                    list.forEach(
                            element -> {
                                indent(indent);
                                yaml.append("- ");
                                write(element, indent + "  ");
                            });
            case String text -> {
                writeString(text);
                yaml.append('\n');
            }
            case null, default ->
                    yaml.append(
                                    String.valueOf(node)
                                            .replace("Infinity", ".inf")
                                            .replace("NaN", ".nan"))
                            .append('\n');
        }
    }

    private void indent(String indent) {
        budget.charge(indent.length());
        if (!yaml.isEmpty() && yaml.charAt(yaml.length() - 1) == '\n') {
            yaml.append(indent);
        }
    }

    private void writeString(String text) {
        if (PLAIN.matcher(text).matches()) {
            yaml.append(text);
            return;
        }
        yaml.append('"');
        text.codePoints()
                .forEach(
                        c -> {
                            if (c == '"' || c == '\\') {
                                yaml.append('\\').append((char) c);
                            } else if (c == '\n') {
                                yaml.append("\\n");
                            } else if (needsEscape(c)) {
                                yaml.append("\\u").append(HexFormat.of().toHexDigits((char) c));
                            } else {
                                yaml.appendCodePoint(c);
                            }
                        });
        yaml.append('"');
    }

    private static boolean needsEscape(int c) {
        return Character.isBmpCodePoint(c)
                && switch (Character.getType(c)) {
                    case Character.CONTROL,
                            Character.FORMAT,
                            Character.SURROGATE,
                            Character.UNASSIGNED,
                            Character.LINE_SEPARATOR,
                            Character.PARAGRAPH_SEPARATOR ->
                            true;
                    default -> false;
                };
    }
}
