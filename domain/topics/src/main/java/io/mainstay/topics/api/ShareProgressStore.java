package io.mainstay.topics.api;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Stores the progress of share groups, for their coordinator. Works at any node. Thread-safe.
public interface ShareProgressStore {

    /// Initializes a group's start offset in a partition, or resets it if the epoch is new.
    ///
    /// @param start [ShareProgress#UNKNOWN] to choose the offset at the group's first fetch
    /// @return whether the state is durable
    CompletableFuture<Boolean> initialize(ShareGroupPartition key, int epoch, long start);

    /// @return whether the deletion is durable
    CompletableFuture<Boolean> delete(ShareGroupPartition key);

    /// Reads the progress linearizably; empty if the group does not consume that partition. Fails if
    /// the partition is unavailable.
    CompletableFuture<Optional<ShareProgress>> progress(ShareGroupPartition key);
}
