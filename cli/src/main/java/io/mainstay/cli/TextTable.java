package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Help.Ansi;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// A text table with columns sized to their content. Control characters in untrusted values never
/// reach the terminal.
public final class TextTable {

    /// On a terminal, longer cells are abbreviated in the middle, because names usually differ at
    /// the start or the end. Piped output is never abbreviated.
    private static final int MAX_CELL_CHARS = 120;

    private final List<String> titles;
    private final List<List<String>> rows = new ArrayList<>();

    public TextTable(String... titles) {
        this.titles = List.of(titles);
    }

    /// Adds a row with one value per title. Null is shown as `-`.
    public TextTable row(@Nullable Object... cells) {
        List<String> row = new ArrayList<>();
        for (Object cell : cells) {
            row.add(text(cell));
        }
        rows.add(row);
        return this;
    }

    /// Adds a name and value row for every leaf of a response, so that fields from a newer node are
    /// shown too.
    public TextTable addFlattened(String name, @Nullable Object value) {
        if (value instanceof Map<?, ?> object && !object.isEmpty()) {
            object.forEach(
                    (inner, leaf) ->
                            addFlattened(name.isEmpty() ? "" + inner : name + "." + inner, leaf));
            return this;
        }
        return row(name, value);
    }

    public void print(PrintWriter out) {
        print(out, Ansi.AUTO.enabled(), TerminalInfo.isInteractive(), TerminalInfo.columns());
    }

    int size() {
        return rows.size();
    }

    /// Keeps only the first rows.
    TextTable truncate(int maxRows) {
        if (rows.size() > maxRows) {
            rows.subList(maxRows, rows.size()).clear();
        }
        return this;
    }

    /// Prints without abbreviating or wrapping, as for a pipe.
    void print(PrintWriter out, boolean colour) {
        print(out, colour, false, Integer.MAX_VALUE);
    }

    /// @param columns the terminal width. If the widest row exceeds it, each row is stacked: its
    ///     first cell on one line, the other cells with their titles below. In a table of two
    ///     columns, the second may wrap instead
    void print(PrintWriter out, boolean colour, boolean abbreviate, int columns) {
        if (abbreviate) {
            rows.replaceAll(row -> row.stream().map(TextTable::abbreviate).toList());
        }
        int[] widths = new int[titles.size()];
        for (int i = 0; i < widths.length; i++) {
            int column = i;
            widths[i] =
                    Math.max(
                            titles.get(i).length(),
                            rows.stream()
                                    .mapToInt(row -> row.get(column).length())
                                    .max()
                                    .orElse(0));
        }
        boolean fits = Arrays.stream(widths).sum() + 2 * (widths.length - 1) <= columns;
        if (!fits && (widths.length != 2 || widths[0] > columns / 2)) {
            rows.forEach(row -> printStacked(out, colour, columns, row));
            out.flush();
            return;
        }
        String header =
                formatLine(
                        titles.stream().map(title -> title.toUpperCase(Locale.ROOT)).toList(),
                        widths);
        out.println(colour ? Ansi.ON.string("@|bold " + header + "|@") : header);
        rows.forEach(row -> out.println(formatLine(row, widths)));
        out.flush();
    }

    /// Omits empty cells.
    private void printStacked(PrintWriter out, boolean colour, int columns, List<String> row) {
        // Use raw ANSI codes, because a name may contain picocli's markup.
        out.println(colour ? "\u001b[1m" + row.getFirst() + "\u001b[0m" : row.getFirst());
        StringBuilder line = new StringBuilder();
        for (int i = 1; i < row.size(); i++) {
            String cell = titles.get(i) + " " + row.get(i);
            if (row.get(i).equals("-")) {
                continue;
            }
            if (!line.isEmpty() && line.length() + 2 + cell.length() > columns) {
                out.println(line);
                line.setLength(0);
            }
            line.append("  ").append(cell);
        }
        if (!line.isEmpty()) {
            out.println(line);
        }
    }

    private static String formatLine(List<String> cells, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < cells.size(); i++) {
            line.append(cells.get(i)).repeat(' ', widths[i] - cells.get(i).length() + 2);
        }
        return line.toString().stripTrailing();
    }

    private static String abbreviate(String cell) {
        int half = (MAX_CELL_CHARS - 3) / 2;
        return cell.length() <= MAX_CELL_CHARS
                ? cell
                : cell.substring(0, half) + "..." + cell.substring(cell.length() - half);
    }

    /// Formats a value as one printable line.
    public static String text(@Nullable Object value) {
        String text =
                switch (value) {
                    case null -> "-";
                    case Map<?, ?> object ->
                            object.entrySet().stream()
                                    .map(entry -> entry.getKey() + "=" + entry.getValue())
                                    .collect(Collectors.joining(","));
                    case List<?> list ->
                            list.stream().map(Objects::toString).collect(Collectors.joining(","));
                    default -> value.toString();
                };
        return text.isEmpty() ? "-" : sanitize(text);
    }

    /// Formats a message from the node as one printable line.
    public static String printableMessage(@Nullable Object value) {
        return sanitize(String.valueOf(value));
    }

    private static String sanitize(String text) {
        StringBuilder safe = new StringBuilder();
        text.codePoints()
                .forEach(
                        codePoint -> {
                            switch (codePoint) {
                                case '\n' -> safe.append("\\n");
                                case '\r' -> safe.append("\\r");
                                case '\t' -> safe.append("\\t");
                                default ->
                                        safe.appendCodePoint(
                                                isPrintable(codePoint) ? codePoint : '?');
                            }
                        });
        return safe.toString();
    }

    /// Also rejects bidirectional overrides and invisible characters.
    private static boolean isPrintable(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR ->
                    false;
            default -> true;
        };
    }
}
