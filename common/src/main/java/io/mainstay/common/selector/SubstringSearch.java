package io.mainstay.common.selector;

import java.util.function.Predicate;

/// Finds a non-empty substring in linear time (Knuth-Morris-Pratt). `String.contains` is quadratic when a client chooses both strings.
final class SubstringSearch implements Predicate<String> {
    private final String pattern;

    /// The length of the longest proper prefix that ends at each index of the pattern.
    private final int[] prefixes;

    SubstringSearch(String pattern) {
        this.pattern = pattern;
        this.prefixes = new int[pattern.length()];
        for (int i = 1; i < prefixes.length; i++) {
            prefixes[i] = extend(prefixes[i - 1], pattern.charAt(i));
        }
    }

    private int extend(int matched, char next) {
        while (matched > 0 && pattern.charAt(matched) != next) {
            matched = prefixes[matched - 1];
        }
        return pattern.charAt(matched) == next ? matched + 1 : 0;
    }

    @Override
    public boolean test(String text) {
        return endOfMatch(text, 0) >= 0;
    }

    /// Returns the index after the first match that starts at or after `from`, or -1.
    int endOfMatch(String text, int from) {
        int matched = 0;
        for (int i = from; i < text.length(); i++) {
            matched = extend(matched, text.charAt(i));
            if (matched == prefixes.length) {
                return i + 1;
            }
        }
        return -1;
    }
}
