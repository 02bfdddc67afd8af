package io.mainstay.head.http.documents;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/// Compares two texts line by line, with Myers's algorithm. A carriage return is part of its line, so
/// the diff is empty only for equal texts.
final class UnifiedDiff {

    /// Bounds time and memory. Texts that differ in more lines are shown as wholly replaced.
    private static final int MAX_EDITS = 1_000;

    /// Bounds memory. The rest of a longer text counts as one line.
    private static final int MAX_LINES = 100_000;

    private static final int CONTEXT_LINES = 3;

    private UnifiedDiff() {}

    /// Returns the hunks in the format of `diff -u`, without its two file headers.
    static List<String> between(String before, String after) {
        List<String> script = align(split(before), split(after));
        BitSet shown = new BitSet();
        for (int i = 0; i < script.size(); i++) {
            if (!script.get(i).startsWith(" ")) {
                shown.set(
                        Math.max(0, i - CONTEXT_LINES),
                        Math.min(script.size(), i + CONTEXT_LINES + 1));
            }
        }
        List<String> lines = new ArrayList<>();
        long added = 0;
        long removed = 0;
        for (int start = shown.nextSetBit(0);
                start >= 0;
                start = shown.nextSetBit(shown.nextClearBit(start))) {
            List<String> hunk = script.subList(start, shown.nextClearBit(start));
            long adds = hunk.stream().filter(line -> line.startsWith("+")).count();
            long removes = hunk.stream().filter(line -> line.startsWith("-")).count();
            lines.add(
                    "@@ -%s +%s @@"
                            .formatted(
                                    range(start - added, hunk.size() - adds),
                                    range(start - removed, hunk.size() - removes)));
            for (String line : hunk) {
                lines.add(
                        line.substring(0, line.length() - (line.endsWith("\n") ? 1 : 0))
                                .replace("\n", "\n" + line.charAt(0)));
                if (!line.endsWith("\n")) {
                    lines.add("\\ No newline at end of file");
                }
            }
            added += adds;
            removed += removes;
        }
        return lines;
    }

    private static String range(long precedingLines, long count) {
        return (count == 0 ? precedingLines : precedingLines + 1) + "," + count;
    }

    private static String[] split(String text) {
        return Stream.of(text.split("(?<=\n)", MAX_LINES))
                .filter(line -> !line.isEmpty())
                .toArray(String[]::new);
    }

    /// Returns all lines, each after its sign.
    private static List<String> align(String[] before, String[] after) {
        // Element [edits][removals] is the furthest position in `before` that these edits reach.
        int[][] furthest = new int[MAX_EDITS + 1][];
        for (int edits = 0; edits <= MAX_EDITS; edits++) {
            furthest[edits] = new int[edits + 1];
            for (int removals = 0; removals <= edits; removals++) {
                int x = positionAfterEdit(furthest, edits, removals);
                int y = x + edits - 2 * removals;
                while (x < before.length && y < after.length && before[x].equals(after[y])) {
                    x++;
                    y++;
                }
                furthest[edits][removals] = x;
                if (x == before.length && y == after.length) {
                    return backtrack(before, after, furthest, edits, removals);
                }
            }
        }
        return Stream.concat(Stream.of(before).map("-"::concat), Stream.of(after).map("+"::concat))
                .toList();
    }

    private static boolean endsWithAddition(int[][] furthest, int edits, int removals) {
        return removals == 0
                || (removals < edits
                        && furthest[edits - 1][removals - 1] < furthest[edits - 1][removals]);
    }

    private static int positionAfterEdit(int[][] furthest, int edits, int removals) {
        if (edits == 0) {
            return 0;
        }
        return endsWithAddition(furthest, edits, removals)
                ? furthest[edits - 1][removals]
                : furthest[edits - 1][removals - 1] + 1;
    }

    private static List<String> backtrack(
            String[] before, String[] after, int[][] furthest, int totalEdits, int totalRemovals) {
        List<String> script = new ArrayList<>();
        int removals = totalRemovals;
        for (int edits = totalEdits; ; edits--) {
            int x = positionAfterEdit(furthest, edits, removals);
            for (int i = furthest[edits][removals] - 1; i >= x; i--) {
                script.add(" " + before[i]);
            }
            if (edits == 0) {
                return script.reversed();
            }
            if (endsWithAddition(furthest, edits, removals)) {
                script.add("+" + after[x + edits - 2 * removals - 1]);
            } else {
                script.add("-" + before[x - 1]);
                removals--;
            }
        }
    }
}
