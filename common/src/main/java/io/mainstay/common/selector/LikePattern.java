package io.mainstay.common.selector;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;

/// Matches a LIKE pattern without backtracking: each segment between two `%` takes its first match.
final class LikePattern implements Predicate<String> {
    private final List<Segment> segments = new ArrayList<>();

    /// @param wildcards the indexes of `_`
    /// @param search `null` if the segment is empty or has wildcards
    private record Segment(String chars, BitSet wildcards, @Nullable SubstringSearch search) {
        boolean matchesAt(String text, int at) {
            if (at + chars.length() > text.length()) {
                return false;
            }
            for (int i = 0; i < chars.length(); i++) {
                if (chars.charAt(i) != text.charAt(at + i) && !wildcards.get(i)) {
                    return false;
                }
            }
            return true;
        }

        int endOfMatch(String text, int from) {
            if (search != null) {
                return search.endOfMatch(text, from);
            }
            for (int at = from; at <= text.length(); at++) {
                if (matchesAt(text, at)) {
                    return at + chars.length();
                }
            }
            return -1;
        }
    }

    /// @param escape the escape character, or -1
    LikePattern(String pattern, int escape) {
        StringBuilder chars = new StringBuilder();
        BitSet wildcards = new BitSet();
        for (int i = 0; i < pattern.length(); i++) {
            char next = pattern.charAt(i);
            if (next == escape
                    && i + 1 < pattern.length()
                    && ("%_" + next).indexOf(pattern.charAt(i + 1)) >= 0) {
                chars.append(pattern.charAt(++i));
            } else if (next == '%') {
                addSegment(chars.toString(), wildcards);
                chars.setLength(0);
                wildcards = new BitSet();
            } else {
                wildcards.set(chars.length(), next == '_');
                chars.append(next);
            }
        }
        addSegment(chars.toString(), wildcards);
    }

    private void addSegment(String chars, BitSet wildcards) {
        boolean isLiteral = !chars.isEmpty() && wildcards.isEmpty();
        segments.add(new Segment(chars, wildcards, isLiteral ? new SubstringSearch(chars) : null));
    }

    /// Returns an upper bound of the passes over a value that the inner segments need.
    int cost() {
        int cost = 0;
        for (int i = 1; i < segments.size() - 1; i++) {
            Segment segment = segments.get(i);
            cost += segment.wildcards.isEmpty() ? 1 : segment.chars.length();
        }
        return cost;
    }

    @Override
    public boolean test(String text) {
        if (!segments.getFirst().matchesAt(text, 0)) {
            return false;
        }
        int end = segments.getFirst().chars.length();
        if (segments.size() == 1) {
            return end == text.length();
        }
        for (int i = 1; i < segments.size() - 1 && end >= 0; i++) {
            end = segments.get(i).endOfMatch(text, end);
        }
        int suffix = text.length() - segments.getLast().chars.length();
        return end >= 0 && suffix >= end && segments.getLast().matchesAt(text, suffix);
    }
}
