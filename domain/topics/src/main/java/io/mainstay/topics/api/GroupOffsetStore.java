package io.mainstay.topics.api;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Commits and fetches a consumer group's offsets without joining it, at any node, from format level 5 on. Thread-safe and non-blocking.
///
/// Members that filter a partition differently are different *readers*. Each then has a position of its own, and the group's offset is that of the slowest.
public interface GroupOffsetStore {
    long NONE = -1;

    /// The reader of a commit that replaces all positions.
    int NO_READER = 0;

    /// @return empty once the offsets are durable, otherwise an error message. They may then be stored or not
    CompletableFuture<String> commit(String group, List<Commit> commits);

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
    }

    /// @param offset the group's offset, or [#NONE]
    record Position(long offset, Map<Integer, Long> byReader) {
        public long of(int reader) {
            return byReader.getOrDefault(reader, offset);
        }
    }
}
