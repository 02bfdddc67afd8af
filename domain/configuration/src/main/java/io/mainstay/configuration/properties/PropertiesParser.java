package io.mainstay.configuration.properties;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Parses a `.properties` file into entries with line numbers. As in Spring, `#---` starts a new
/// document.
public final class PropertiesParser {

    private static final Pattern SEPARATOR = Pattern.compile("[#!]---[ \\t\\f]*");
    private static final int MAX_ELEMENTS = 100;

    private final boolean stripsUnicodeSpaces;

    private PropertiesParser(boolean stripsUnicodeSpaces) {
        this.stripsUnicodeSpaces = stripsUnicodeSpaces;
    }

    public static List<List<PropertyEntry>> read(String text, PropertyLimits limits)
            throws PropertyFileException {
        return new PropertiesParser(false).parse(text, limits);
    }

    /// Like [#read], but any white space may precede a key, a value or a comment. Route files rely on it:
    /// with Spring's rule, an ideographic space before `#` would activate a route that is commented out.
    public static List<List<PropertyEntry>> readStrippingUnicodeSpaces(
            String text, PropertyLimits limits) throws PropertyFileException {
        return new PropertiesParser(true).parse(text, limits);
    }

    private List<List<PropertyEntry>> parse(String text, PropertyLimits limits)
            throws PropertyFileException {
        List<List<PropertyEntry>> documents = new ArrayList<>();
        List<PropertyEntry> entries = new ArrayList<>();
        documents.add(entries);
        String[] lines = text.split("\n", -1);
        char lastComment = 0;
        long values = 0;
        long chars = 0;
        for (int i = 0; i < lines.length; i++) {
            int first = i + 1;
            String line = stripBlanks(lines[i]);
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
            while (isContinued(line)) {
                logicalLine.setLength(logicalLine.length() - 1);
                line = ++i < lines.length ? stripBlanks(lines[i]) : "";
                logicalLine.append(line);
            }
            int before = entries.size();
            add(parseEntry(logicalLine.toString(), first), entries);
            for (PropertyEntry added : entries.subList(before, entries.size())) {
                chars += added.key().length() + PropertyLimits.chars(added.value());
                limits.check(++values, chars, first);
            }
        }
        return documents;
    }

    /// Strips leading blanks. Spring keeps other white space, such as an ideographic space.
    private String stripBlanks(String text) {
        if (stripsUnicodeSpaces) {
            return text.stripLeading();
        }
        int from = 0;
        while (from < text.length() && " \t\f".indexOf(text.charAt(from)) >= 0) {
            from++;
        }
        return text.substring(from);
    }

    /// Unescapes the value, and expands Spring's `key[]=a,b` to `key[0]` and `key[1]`.
    private void add(PropertyEntry entry, List<PropertyEntry> entries)
            throws PropertyFileException {
        String key = entry.key();
        PropertyEntry.checkKey(key, entry.line());
        if (key.isEmpty()) {
            return;
        }
        String escaped = entry.rawValue();
        if (!key.endsWith("[]")) {
            String value = unescape(escaped, entry.line());
            entries.add(new PropertyEntry(key, value, value, entry.line()));
            return;
        }
        for (int i = 0, from = 0; i == 0 || from < escaped.length(); i++) {
            if (i == MAX_ELEMENTS) {
                throw new PropertyFileException(
                        entry.line(), key + " has more than " + MAX_ELEMENTS + " elements");
            }
            int end = nextUnescaped(escaped, from, ",");
            String part = unescape(stripBlanks(escaped.substring(from, end)), entry.line());
            String indexed = key.substring(0, key.length() - 1) + i + "]";
            entries.add(new PropertyEntry(indexed, part, part, entry.line()));
            from = end + 1;
        }
    }

    /// Returns the position of the next unescaped delimiter, or the length of the text.
    private static int nextUnescaped(String text, int from, String delimiters) {
        int end = from;
        while (end < text.length() && delimiters.indexOf(text.charAt(end)) < 0) {
            end += text.charAt(end) == '\\' ? 2 : 1;
        }
        return Math.min(end, text.length());
    }

    /// Returns whether the line ends with an odd number of backslashes.
    private static boolean isContinued(String line) {
        int slashes = 0;
        while (slashes < line.length() && line.charAt(line.length() - 1 - slashes) == '\\') {
            slashes++;
        }
        return slashes % 2 == 1;
    }

    /// Returns an entry whose value is still escaped.
    private PropertyEntry parseEntry(String line, int number) throws PropertyFileException {
        int end = nextUnescaped(line, 0, "=: \t\f");
        int from = end;
        while (from < line.length() && " \t\f".indexOf(line.charAt(from)) >= 0) {
            from++;
        }
        if (from < line.length() && "=:".indexOf(line.charAt(from)) >= 0) {
            from++;
        }
        String value = stripBlanks(line.substring(from));
        return new PropertyEntry(
                unescape(line.substring(0, end), number).trim(), value, value, number);
    }

    private static String unescape(String text, int line) throws PropertyFileException {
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
                        throw new PropertyFileException(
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
