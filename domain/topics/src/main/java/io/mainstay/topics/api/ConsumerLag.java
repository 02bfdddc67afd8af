package io.mainstay.topics.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Measures the current lag of a namespace's consumer groups, at any node. Thread-safe; nothing blocks.
public interface ConsumerLag {

    /// Measures all groups. Fails rather than omitting a group.
    CompletableFuture<List<GroupLag>> ofAll();

    /// Measures a result of [ConsumerGroupAdmin#describe].
    CompletableFuture<GroupLag> of(ConsumerGroupAdmin.Details group);

    /// Measures only the lag in records, which reads nothing from disk.
    CompletableFuture<List<GroupLag>> inRecords(List<ConsumerGroupAdmin.Details> groups);
}
