package io.mainstay.server.migrate.project;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads a `.env` file or an `env_file` as Docker Compose does.
final class EnvFile {
    private static final Pattern BLANK = Pattern.compile("(?:[\\s\\h]++|#[^\\n]*+)*+");
    private static final Pattern NAME =
            Pattern.compile("(?:export\\h+)?([\\p{L}\\p{N}_.\\[\\]-]+)\\h*(?:([=:])\\h*|\\n|\\z)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:([abfnrtv$\"\\\\])|0([0-7]{3}))");

    private final ProjectFiles files;
    private final Path file;
    private final String text;
    private int position;

    private EnvFile(ProjectFiles files, Path file) {
        this.files = files;
        this.file = file;
        text = files.text(file);
    }

    /// @param outer the variables that take precedence within the values
    /// @param earlier the variables of the files before this one
    static Map<String, String> read(
            ProjectFiles files, Path file, Map<String, String> outer, Map<String, String> earlier) {
        return new EnvFile(files, file).readStatements(outer, earlier);
    }

    /// Reads a file with `format: raw`, which has no quotes or variables.
    static Map<String, String> readRaw(ProjectFiles files, Path file) {
        Map<String, String> values = new LinkedHashMap<>();
        files.text(file)
                .lines()
                .map(line -> line.stripLeading().split("=", 2))
                .filter(pair -> pair.length == 2 && !pair[0].startsWith("#"))
                .forEach(pair -> values.put(pair[0], pair[1]));
        return values;
    }

    private Map<String, String> readStatements(
            Map<String, String> outer, Map<String, String> earlier) {
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, String> visible = new HashMap<>(earlier);
        visible.putAll(outer);
        Matcher name = NAME.matcher(text);
        while (skipBlank()) {
            if (!name.region(position, text.length()).lookingAt()) {
                throw files.invalid(file, line(), "expected NAME=VALUE");
            }
            position = name.end();
            String key = name.group(1);
            String value = name.group(2) != null ? readValue(visible) : outer.get(key);
            if (value != null) {
                values.put(key, value);
                visible.put(key, outer.getOrDefault(key, value));
            }
        }
        return values;
    }

    /// Returns whether a statement follows.
    private boolean skipBlank() {
        Matcher blank = BLANK.matcher(text).region(position, text.length());
        position = blank.lookingAt() ? blank.end() : position;
        return position < text.length();
    }

    private String readValue(Map<String, String> variables) {
        char quote = position < text.length() ? text.charAt(position) : '\n';
        if (quote != '"' && quote != '\'') {
            int end = text.indexOf('\n', position);
            String line = text.substring(position, end < 0 ? text.length() : end);
            position += line.length();
            return ComposeVariables.interpolate(line.split(" #", 2)[0].stripTrailing(), variables);
        }
        StringBuilder value = new StringBuilder();
        for (int i = position + 1; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == quote) {
                position = i + 1;
                return quote == '\''
                        ? value.toString()
                        : ComposeVariables.interpolate(
                                ESCAPE.matcher(value).replaceAll(EnvFile::unescape), variables);
            }
            if (c == '\\' && i + 1 < text.length()) {
                c = text.charAt(++i);
                value.append(c == quote ? "" : "\\");
            }
            value.append(c);
        }
        throw files.invalid(file, line(), "the value has no closing quote");
    }

    private static String unescape(MatchResult escape) {
        String letter = escape.group(1);
        if (letter == null) {
            return Matcher.quoteReplacement(
                    Character.toString(Integer.parseInt(escape.group(2), 8)));
        }
        int control = "abfnrtv".indexOf(letter);
        return Matcher.quoteReplacement(
                control >= 0
                        ? "\007\b\f\n\r\t\013".substring(control, control + 1)
                        : letter.replace("$", "$$"));
    }

    private int line() {
        return 1 + (int) text.chars().limit(position).filter(c -> c == '\n').count();
    }
}
