package io.mainstay.gateway.file;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Parses a `.properties` file into entries with line numbers. As in Spring, `#---` starts a new
/// document.
final class PropertiesParser {

    private static final Pattern SEPARATOR = Pattern.compile("[#!]---[ \\t\\f]*");
    private static final int MAX_ELEMENTS = 100;

    private PropertiesParser() {}

    static List<List<PropertyEntry>> read(String text) throws RouteFileException {
        List<List<PropertyEntry>> documents = new ArrayList<>();
        List<PropertyEntry> entries = new ArrayList<>();
        documents.add(entries);
        String[] lines = text.split("\n", -1);
        char lastComment = 0;
        long values = 0;
        long chars = 0;
        for (int i = 0; i < lines.length; i++) {
            int first = i + 1;
            String line = lines[i].stripLeading();
            if (line.startsWith("#") || line.startsWith("!")) {
                // As in Spring, a separator next to a comment is a comment itself.
                if (line.charAt(0) != lastComment && SEPARATOR.matcher(lines[i]).matches()) {
                    if (!entries.isEmpty()) {
                        entries = new ArrayList<>();
                        documents.add(entries);
                    }
                } else {
                    if (entries.isEmpty() && documents.size() > 1) {
                        documents.removeLast();
                        entries = documents.getLast();
                    }
                    lastComment = line.charAt(0);
                }
                continue;
            }
            lastComment = 0;
            if (line.isEmpty()) {
                continue;
            }
            StringBuilder logicalLine = new StringBuilder(line);
            while (isContinued(line) && i + 1 < lines.length) {
                logicalLine.setLength(logicalLine.length() - 1);
                line = lines[++i].stripLeading();
                logicalLine.append(line);
            }
            int before = entries.size();
            add(parseEntry(logicalLine.toString(), first), entries);
            for (PropertyEntry added : entries.subList(before, entries.size())) {
                chars += added.key().length() + RouteFileLimits.chars(added.value());
                RouteFileLimits.check(++values, chars, first);
            }
        }
        return documents;
    }

    /// Expands Spring's `key[]=a,b` to `key[0]` and `key[1]`.
    private static void add(PropertyEntry entry, List<PropertyEntry> entries)
            throws RouteFileException {
        String key = entry.key();
        PropertyEntry.checkKey(key, entry.line());
        if (!key.endsWith("[]")) {
            entries.add(entry);
            return;
        }
        String[] parts = entry.value().split(",", MAX_ELEMENTS + 1);
        if (parts.length > MAX_ELEMENTS) {
            throw new RouteFileException(
                    entry.line(), key + " has more than " + MAX_ELEMENTS + " elements");
        }
        for (int i = 0; i < parts.length; i++) {
            String part = parts[i].stripLeading();
            String indexed = key.substring(0, key.length() - 1) + i + "]";
            entries.add(new PropertyEntry(indexed, part, part, entry.line()));
        }
    }

    /// Returns whether the line ends with an odd number of backslashes.
    private static boolean isContinued(String line) {
        int slashes = 0;
        while (slashes < line.length() && line.charAt(line.length() - 1 - slashes) == '\\') {
            slashes++;
        }
        return slashes % 2 == 1;
    }

    private static PropertyEntry parseEntry(String line, int number) throws RouteFileException {
        int end = 0;
        while (end < line.length() && "=: \t\f".indexOf(line.charAt(end)) < 0) {
            end += line.charAt(end) == '\\' ? 2 : 1;
        }
        end = Math.min(end, line.length());
        int from = end;
        while (from < line.length() && " \t\f".indexOf(line.charAt(from)) >= 0) {
            from++;
        }
        if (from < line.length() && "=:".indexOf(line.charAt(from)) >= 0) {
            from++;
        }
        String value = unescape(line.substring(from).stripLeading(), number);
        return new PropertyEntry(unescape(line.substring(0, end), number), value, value, number);
    }

    private static String unescape(String text, int line) throws RouteFileException {
        if (text.indexOf('\\') < 0) {
            return text;
        }
        StringBuilder unescaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != '\\' || i + 1 == text.length()) {
                unescaped.append(c);
                continue;
            }
            char escaped = text.charAt(++i);
            switch (escaped) {
                case 't' -> unescaped.append('\t');
                case 'n' -> unescaped.append('\n');
                case 'r' -> unescaped.append('\r');
                case 'f' -> unescaped.append('\f');
                case 'u' -> {
                    if (i + 5 > text.length()
                            || !text.substring(i + 1, i + 5).matches("[0-9a-fA-F]{4}")) {
                        throw new RouteFileException(
                                line, "\\u must be followed by four hexadecimal digits");
                    }
                    unescaped.append((char) Integer.parseInt(text.substring(i + 1, i + 5), 16));
                    i += 4;
                }
                default -> unescaped.append(escaped);
            }
        }
        return unescaped.toString();
    }
}
