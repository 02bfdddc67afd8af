package io.mainstay.server.migrate.planner;

import io.mainstay.cli.CliJson;
import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.configuration.properties.PropertyFileException;
import io.mainstay.configuration.properties.YamlFlattener;
import io.mainstay.server.migrate.project.ProjectFiles;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Writes properties as YAML in which `a[0].b` is a list, so that an operator can add and remove elements.
final class YamlListWriter {
    private static final Pattern AROUND_INDEX =
            Pattern.compile("(?=\\[\\d{1,9}])|(?<=\\[\\d{1,9}])\\.");

    /// @param sourceLine the line of the property
    record Line(String text, int sourceLine) {}

    private YamlListWriter() {}

    /// Keeps the indexes in the keys if they are out of order or have gaps.
    static List<Line> write(List<PropertyEntry> entries) {
        List<Line> nested = nest(entries);
        return hasSameKeys(nested, entries)
                ? nested
                : entries.stream()
                        .map(
                                entry ->
                                        new Line(
                                                quote(entry.key()) + ": " + value(entry),
                                                entry.line()))
                        .toList();
    }

    private static List<Line> nest(List<PropertyEntry> entries) {
        List<Line> lines = new ArrayList<>();
        String[] previous = {};
        for (PropertyEntry entry : entries) {
            String[] path = AROUND_INDEX.split(entry.key(), -1);
            int shared = Math.max(0, Arrays.mismatch(previous, path));
            StringBuilder line = new StringBuilder("  ".repeat(shared));
            for (int depth = shared; depth < path.length; depth++) {
                boolean isIndex = path[depth].matches("\\[\\d+]");
                line.append(isIndex ? "- " : quote(path[depth]) + ": ");
                if (!isIndex && depth + 1 < path.length) {
                    lines.add(new Line(line.toString().stripTrailing(), entry.line()));
                    line = new StringBuilder("  ".repeat(depth + 1));
                }
            }
            lines.add(new Line(line + value(entry), entry.line()));
            previous = path;
        }
        return lines;
    }

    private static boolean hasSameKeys(List<Line> lines, List<PropertyEntry> entries) {
        try {
            return YamlFlattener.readVerbatimKeys(
                            lines.stream().map(Line::text).collect(Collectors.joining("\n")),
                            ProjectFiles.LIMITS)
                    .stream()
                    .flatMap(List::stream)
                    .map(PropertyEntry::key)
                    .toList()
                    .equals(entries.stream().map(PropertyEntry::key).toList());
        } catch (PropertyFileException invalid) {
            return false;
        }
    }

    private static String quote(String key) {
        return key.matches("[A-Za-z_][\\w.-]*") ? key : CliJson.write(key);
    }

    private static String value(PropertyEntry entry) {
        return entry.typedValue() instanceof String text ? CliJson.write(text) : entry.rawValue();
    }
}
