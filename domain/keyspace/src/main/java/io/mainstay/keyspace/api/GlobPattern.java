package io.mainstay.keyspace.api;

import java.util.function.LongConsumer;

/// Matches Redis's patterns: `*`, `?`, `[a-c]`, `[^a]` and `\` as the escape character.
///
/// Only the last `*` is retried, so a match takes at most the product of both lengths.
public final class GlobPattern {

    private static final int STEPS_PER_REPORT = 4096;

    private GlobPattern() {}

    public static boolean matches(byte[] pattern, byte[] text) {
        return matches(pattern, text, _ -> {});
    }

    /// @param onSteps receives the number of pattern bytes examined, and may throw to stop
    public static boolean matches(byte[] pattern, byte[] text, LongConsumer onSteps) {
        int at = 0;
        int position = 0;
        int afterStar = -1;
        int starPosition = 0;
        long steps = 0;
        while (afterStar < pattern.length) {
            if (++steps >= STEPS_PER_REPORT) {
                onSteps.accept(steps);
                steps = 0;
            }
            if (at < pattern.length && pattern[at] == '*') {
                afterStar = ++at;
                starPosition = position;
                continue;
            }
            if (position == text.length) {
                break;
            }
            int end = at < pattern.length ? matchOne(pattern, at, text[position]) : ~at;
            steps += Math.max(end, ~end) - at - 1;
            if (end >= 0) {
                at = end;
                position++;
            } else if (afterStar >= 0) {
                at = afterStar;
                position = ++starPosition;
            } else {
                break;
            }
        }
        onSteps.accept(steps);
        return afterStar == pattern.length || (at == pattern.length && position == text.length);
    }

    /// Returns the end of the pattern's item at `start`, or its complement if it does not match.
    private static int matchOne(byte[] pattern, int start, byte actual) {
        if (pattern[start] == '[') {
            return matchClass(pattern, start + 1, actual);
        }
        int at = pattern[start] == '\\' && start + 1 < pattern.length ? start + 1 : start;
        return pattern[start] == '?' || pattern[at] == actual ? at + 1 : ~(at + 1);
    }

    private static int matchClass(byte[] pattern, int start, byte actual) {
        boolean isNegated = start < pattern.length && pattern[start] == '^';
        boolean isListed = false;
        int at = isNegated ? start + 1 : start;
        while (at < pattern.length && pattern[at] != ']') {
            if (pattern[at] == '\\' && at + 1 < pattern.length) {
                isListed |= pattern[at + 1] == actual;
                at += 2;
            } else if (at + 2 < pattern.length && pattern[at + 1] == '-') {
                isListed |=
                        actual >= Math.min(pattern[at], pattern[at + 2])
                                && actual <= Math.max(pattern[at], pattern[at + 2]);
                at += 3;
            } else {
                isListed |= pattern[at++] == actual;
            }
        }
        int end = Math.min(at + 1, pattern.length);
        return isListed != isNegated ? end : ~end;
    }
}
