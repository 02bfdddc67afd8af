package io.mainstay.topics.coordinator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.codec.Encoded;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.GroupOffsetStore.Commit;
import io.mainstay.topics.api.GroupOffsetStore.ConsumedRange;
import io.mainstay.topics.api.GroupOffsetStore.Position;

import org.jspecify.annotations.Nullable;

import java.util.Base64;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A committed offset, with the positions of the group's readers in its metadata: `r<reader>:<offset>:<last active, Unix ms>;` for each, with `c` instead of `r` if it is covered. A Kafka client replaces the metadata, and so all positions.
///
/// Then `q<offset>;` follows for [Position#queried], and `f<reader>:<first offset>:<filter, Base64>;` for as many readers as fit.
@Encoded
record ReaderOffsets(long offset, String metadata) {
    /// How long an absent reader keeps its position: the default retention of its messages.
    static final long RETENTION_MS = TimeUnit.DAYS.toMillis(7);

    /// A covered reader misses nothing while the others run. Its old position would only repeat messages after the rollback of a deployment.
    static final long COVERED_RETENTION_MS = TimeUnit.HOURS.toMillis(1);

    /// Keeps the metadata within the coordinator's limit, however often filters change.
    static final int MAX_ABSENT_READERS = 32;

    private static final Pattern MARK =
            Pattern.compile("\\G[rc](-?\\d{1,10}):(\\d{1,18}):(\\d{1,18});");

    private static final Pattern QUERIED = Pattern.compile(";q(\\d{1,18});");

    private static final Pattern RANGE =
            Pattern.compile("f(-?\\d{1,10}):(\\d{1,18}):((?:[\\w-]{4})*+(?:[\\w-]{2,3})?);");

    /// The coordinator's limit.
    private static final int MAX_METADATA_CHARS = 4_096;

    private record Mark(long offset, long activeMs, boolean isCovered) {
        Mark atMost(long limit) {
            return new Mark(Math.min(offset, limit), activeMs, isCovered);
        }
    }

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
        Map<Integer, ConsumedRange> consumed = new TreeMap<>();
        Matcher found = RANGE.matcher(metadata);
        while (found.find()) {
            int reader = (int) Long.parseLong(found.group(1));
            consumed.put(
                    reader,
                    new ConsumedRange(
                            Long.parseLong(found.group(2)),
                            byReader.getOrDefault(reader, 0L),
                            new String(Base64.getUrlDecoder().decode(found.group(3)), UTF_8)));
        }
        Matcher queried = QUERIED.matcher(metadata);
        return new Position(
                offset,
                queried.find() ? Long.parseLong(queried.group(1)) : GroupOffsetStore.NONE,
                byReader,
                consumed);
    }

    /// Applies the commit of a client that is no member.
    ReaderOffsets apply(Commit commit, long nowMs) {
        return apply(commit, null, nowMs);
    }

    /// @param filter that of the commit's reader
    ReaderOffsets apply(Commit commit, @Nullable String filter, long nowMs) {
        if (commit.reader() == GroupOffsetStore.NO_READER) {
            return resetTo(commit.offset());
        }
        if (commit.reader() == GroupOffsetStore.START) {
            return offset == GroupOffsetStore.NONE ? resetTo(commit.offset()) : this;
        }
        SortedMap<Integer, Mark> marks = marks();
        Position before = position();
        if (commit.reader() == GroupOffsetStore.QUERY) {
            long queried = Math.max(before.queried(), commit.offset());
            return marks.isEmpty()
                    ? this
                    : new ReaderOffsets(offset, metadataOf(marks, queried, before.consumed()));
        }
        long previous = before.of(commit.reader());
        if (commit.activeReaders().isEmpty()) {
            // A rewind also applies to the readers that this one has passed.
            marks.replaceAll(
                    (_, mark) -> mark.offset <= previous ? mark.atMost(commit.offset()) : mark);
        }
        if (filter != null || marks.containsKey(commit.reader())) {
            marks.put(commit.reader(), new Mark(commit.offset(), nowMs, false));
        }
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
        return new ReaderOffsets(
                slowest,
                marks.keySet().equals(Set.of(commit.reader()))
                        ? ""
                        : metadataOf(marks, before.queried(), rangesAfter(before, commit, filter)));
    }

    /// Moves every reader to an offset. Absent ones keep a position, so that the first to return does not pass their messages.
    ReaderOffsets resetTo(long target) {
        SortedMap<Integer, Mark> marks = marks();
        marks.replaceAll((_, mark) -> new Mark(target, mark.activeMs, mark.isCovered));
        Map<Integer, ConsumedRange> ranges = new TreeMap<>(position().consumed());
        ranges.replaceAll((_, range) -> new ConsumedRange(target, target, range.filter()));
        return new ReaderOffsets(target, metadataOf(marks, GroupOffsetStore.NONE, ranges));
    }

    private static String metadataOf(
            Map<Integer, Mark> marks, long queried, Map<Integer, ConsumedRange> ranges) {
        StringBuilder text = new StringBuilder();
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
        if (marks.values().stream().anyMatch(mark -> mark.offset < queried)) {
            text.append('q').append(queried).append(';');
        }
        appendRanges(text, marks, ranges);
        return text.toString();
    }

    /// Gives each new reader a range that starts at its position. A range never grows backwards: its
    /// reader may not have followed a rewind.
    private static Map<Integer, ConsumedRange> rangesAfter(
            Position before, Commit commit, @Nullable String filter) {
        Map<Integer, ConsumedRange> ranges = new TreeMap<>(before.consumed());
        if (filter != null) {
            for (int reader : commit.activeReaders()) {
                long start = Math.max(0, before.of(reader));
                ranges.putIfAbsent(reader, new ConsumedRange(start, start, ""));
            }
            long from =
                    ranges.get(commit.reader()) instanceof ConsumedRange known
                            ? known.from()
                            : commit.offset();
            ranges.put(commit.reader(), new ConsumedRange(from, commit.offset(), filter));
        }
        return ranges;
    }

    /// Prefers the readers that were active last.
    private static void appendRanges(
            StringBuilder text, Map<Integer, Mark> marks, Map<Integer, ConsumedRange> ranges) {
        for (var mark :
                marks.entrySet().stream()
                        .sorted(Comparator.comparingLong(each -> -each.getValue().activeMs))
                        .toList()) {
            if (ranges.get(mark.getKey()) instanceof ConsumedRange range) {
                String entry =
                        "f"
                                + mark.getKey()
                                + ":"
                                + range.from()
                                + ":"
                                + Base64.getUrlEncoder()
                                        .withoutPadding()
                                        .encodeToString(range.filter().getBytes(UTF_8))
                                + ";";
                if (text.length() + entry.length() <= MAX_METADATA_CHARS) {
                    text.append(entry);
                }
            }
        }
    }
}
