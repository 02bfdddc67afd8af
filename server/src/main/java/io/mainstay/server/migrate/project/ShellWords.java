package io.mainstay.server.migrate.project;

import java.util.ArrayList;
import java.util.List;

/// Splits a command line, or a line of `redis.conf`, into its words.
public final class ShellWords {
    private ShellWords() {}

    /// Removes quotes. Within double quotes, a backslash escapes a quote or a backslash.
    public static List<String> split(String line) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean isInWord = false;
        char quote = 0;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (quote == 0 && (Character.isWhitespace(c) || Character.isSpaceChar(c))) {
                if (isInWord) {
                    words.add(word.toString());
                }
                word.setLength(0);
                isInWord = false;
                continue;
            }
            isInWord = true;
            if (quote == 0 && (c == '"' || c == '\'')) {
                quote = c;
            } else if (c == quote) {
                quote = 0;
            } else if (quote == '"' && (line.startsWith("\\\"", i) || line.startsWith("\\\\", i))) {
                word.append(line.charAt(++i));
            } else {
                word.append(c);
            }
        }
        if (isInWord) {
            words.add(word.toString());
        }
        return words;
    }
}
