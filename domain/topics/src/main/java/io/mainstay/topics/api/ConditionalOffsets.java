package io.mainstay.topics.api;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Commits a group's offsets without overwriting a concurrent reset or deletion, at any node. Partitions are [ids][TopicView#partitionId]. Thread-safe and non-blocking.
public interface ConditionalOffsets {
    /// Reads linearizably. The result lacks the partitions of deleted topics.
    CompletableFuture<Map<Long, CommittedOffset>> fetch(String group, List<Long> partitions);

    /// Commits `next` if the offset is `expected`. Only `true` is conclusive: fetch again after any other result.
    CompletableFuture<Boolean> compareAndSet(
            String group, long partition, CommittedOffset expected, CommittedOffset next);
}
