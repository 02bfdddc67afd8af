package io.mainstay.topics.api;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Commits and fetches a consumer group's offsets without joining it, at any node. Thread-safe and non-blocking.
///
/// Members that filter a partition differently are different *readers*. Each then has a position of its own, and the group's offset is that of the slowest.
public interface GroupOffsetStore {
    long NONE = -1;

    /// The reader of a commit that moves all positions.
    int NO_READER = 0;

    /// The reader of a commit that only sets a missing offset.
    int START = -2;

    /// The reader of a commit that only raises [Position#queried].
    int QUERY = -4;

    /// The error of a commit for a topic that Kafka members of the group consume, or in a share group.
    static String inUseError(String group) {
        return "Group '%s' is in use by Kafka consumers; use another group".formatted(group);
    }

    /// @return empty once the offsets are durable, otherwise an error message. They may then be stored or not
    default CompletableFuture<String> commit(String group, List<Commit> commits) {
        return commit(group, commits, Map.of());
    }

    /// Also stores the filters of the committing readers.
    ///
    /// @param filters by reader; opaque strings
    CompletableFuture<String> commit(
            String group, List<Commit> commits, Map<Integer, String> filters);

    /// Returns a position that includes every acknowledged commit. Fails if the coordinator is unavailable.
    CompletableFuture<Position> fetch(String group, long partition);

    /// @param partition its [id][TopicView#partitionId]
    /// @param activeReaders includes `reader`, whose position then cannot move back; empty if all members subscribe alike
    /// @param coveredReaders the active readers whose messages another one would consume in their absence
    record Commit(
            long partition,
            long offset,
            int reader,
            List<Integer> activeReaders,
            List<Integer> coveredReaders) {
        public static Commit of(long partition, long offset) {
            return new Commit(partition, offset, NO_READER, List.of(), List.of());
        }

        public static Commit ofStart(long partition, long offset) {
            return new Commit(partition, offset, START, List.of(), List.of());
        }

        public static Commit ofQuery(long partition, long offset) {
            return new Commit(partition, offset, QUERY, List.of(QUERY), List.of());
        }
    }

    /// The offsets in which the group has consumed every message that a reader's filter matches.
    ///
    /// @param to exclusive
    /// @param filter empty if it is not known
    record ConsumedRange(long from, long to, String filter) {
        public boolean contains(long offset) {
            return from <= offset && offset < to;
        }
    }

    /// @param offset the group's offset, or [#NONE]
    /// @param queried the highest offset that a client of an unknown reader has got, while a position is below it; otherwise [#NONE]
    record Position(
            long offset,
            long queried,
            Map<Integer, Long> byReader,
            Map<Integer, ConsumedRange> consumed) {
        public long of(int reader) {
            return byReader.getOrDefault(reader, offset);
        }

        public boolean isAnyReaderBelow(long limit) {
            return byReader.values().stream().anyMatch(position -> position < limit);
        }
    }
}
