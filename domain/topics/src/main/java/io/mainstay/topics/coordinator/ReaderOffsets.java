package io.mainstay.topics.coordinator;

import io.mainstay.common.codec.Encoded;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.GroupOffsetStore.Commit;
import io.mainstay.topics.api.GroupOffsetStore.Position;

import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A committed offset, with the positions of the group's readers in its metadata: `r<reader>:<offset>:<last active, Unix ms>;` for each, with `c` instead of `r` if it is covered. A reset or a Kafka consumer replaces the metadata, and so all positions.
@Encoded
record ReaderOffsets(long offset, String metadata) {
    /// How long an absent reader keeps its position: the default retention of its messages.
    static final long RETENTION_MS = TimeUnit.DAYS.toMillis(7);

    /// A covered reader misses nothing while the others run. Its old position would only repeat messages after the rollback of a deployment.
    static final long COVERED_RETENTION_MS = TimeUnit.HOURS.toMillis(1);

    /// Keeps the metadata within the coordinator's limit, however often filters change.
    static final int MAX_ABSENT_READERS = 32;

    private static final Pattern MARK =
            Pattern.compile("[rc](-?\\d{1,10}):(\\d{1,18}):(\\d{1,18});");

    private record Mark(long offset, long activeMs, boolean isCovered) {}

    private SortedMap<Integer, Mark> marks() {
        SortedMap<Integer, Mark> marks = new TreeMap<>();
        Matcher found = MARK.matcher(metadata);
        while (found.find()) {
            marks.put(
                    (int) Long.parseLong(found.group(1)),
                    new Mark(
                            Long.parseLong(found.group(2)),
                            Long.parseLong(found.group(3)),
                            found.group().startsWith("c")));
        }
        return marks;
    }

    Position position() {
        Map<Integer, Long> byReader = new TreeMap<>();
        marks().forEach((reader, mark) -> byReader.put(reader, mark.offset));
        return new Position(offset, byReader);
    }

    ReaderOffsets apply(Commit commit, long nowMs) {
        if (commit.reader() == GroupOffsetStore.NO_READER) {
            return new ReaderOffsets(commit.offset(), "");
        }
        SortedMap<Integer, Mark> marks = marks();
        Position before = position();
        marks.replace(commit.reader(), new Mark(commit.offset(), nowMs, false));
        long slowest = commit.activeReaders().isEmpty() ? commit.offset() : Long.MAX_VALUE;
        for (int reader : commit.activeReaders()) {
            // A member that only follows another one's position must not move it back.
            long position =
                    Math.max(before.of(reader), reader == commit.reader() ? commit.offset() : 0);
            marks.put(reader, new Mark(position, nowMs, commit.coveredReaders().contains(reader)));
            slowest = Math.min(slowest, position);
        }
        marks.values()
                .removeIf(
                        mark ->
                                nowMs - mark.activeMs
                                        > (mark.isCovered ? COVERED_RETENTION_MS : RETENTION_MS));
        marks.entrySet().stream()
                .filter(
                        each ->
                                each.getKey() != commit.reader()
                                        && !commit.activeReaders().contains(each.getKey()))
                .sorted(Comparator.comparingLong(each -> -each.getValue().activeMs))
                .skip(MAX_ABSENT_READERS)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(marks::remove);
        StringBuilder text = new StringBuilder();
        if (!marks.keySet().equals(Set.of(commit.reader()))) {
            marks.forEach(
                    (reader, mark) ->
                            text.append(
                                    (mark.isCovered ? "c" : "r")
                                            + reader
                                            + ":"
                                            + mark.offset
                                            + ":"
                                            + mark.activeMs
                                            + ";"));
        }
        return new ReaderOffsets(slowest, text.toString());
    }
}
