package io.mainstay.topics.coordinator;

import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.GroupOffsetStore.Commit;
import io.mainstay.topics.api.GroupOffsetStore.Position;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A committed offset, with the positions of the group's readers in its metadata: `r<reader>:<offset>:<last active, Unix ms>;` for each. A reset or a Kafka consumer replaces the metadata, and so all positions.
record ReaderOffsets(long offset, String metadata) {
    /// How long an absent reader keeps its position. It covers a restart, and limits what is delivered again when an old subscription returns.
    static final long RETENTION_MS = TimeUnit.HOURS.toMillis(1);

    private static final Pattern MARK = Pattern.compile("r(-?\\d{1,10}):(\\d{1,18}):(\\d{1,18});");

    private record Mark(long offset, long activeMs) {}

    private SortedMap<Integer, Mark> marks() {
        SortedMap<Integer, Mark> marks = new TreeMap<>();
        Matcher found = MARK.matcher(metadata);
        while (found.find()) {
            marks.put(
                    (int) Long.parseLong(found.group(1)),
                    new Mark(Long.parseLong(found.group(2)), Long.parseLong(found.group(3))));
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
        marks.replace(commit.reader(), new Mark(commit.offset(), nowMs));
        long slowest = commit.activeReaders().isEmpty() ? commit.offset() : Long.MAX_VALUE;
        for (int reader : commit.activeReaders()) {
            // A member that only follows another one's position must not move it back.
            long position =
                    Math.max(before.of(reader), reader == commit.reader() ? commit.offset() : 0);
            marks.put(reader, new Mark(position, nowMs));
            slowest = Math.min(slowest, position);
        }
        marks.values().removeIf(mark -> nowMs - mark.activeMs > RETENTION_MS);
        StringBuilder text = new StringBuilder();
        if (!marks.keySet().equals(Set.of(commit.reader()))) {
            marks.forEach(
                    (reader, mark) ->
                            text.append(
                                    "r" + reader + ":" + mark.offset + ":" + mark.activeMs + ";"));
        }
        return new ReaderOffsets(slowest, text.toString());
    }
}
