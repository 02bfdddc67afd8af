package io.mainstay.log.api;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// Which share group reads which partitions from where, for their coordinator: of partitions that any node leads, if this one has a copy. Thread-safe.
public interface ShareProgressStore {

    /// A group reads a partition from now on, or from another offset if the epoch is new.
    ///
    /// @param start [ShareProgress#UNKNOWN]: from what comes after its first member asks
    /// @return whether it is so, on the disk
    CompletableFuture<Boolean> initialize(ShareGroupPartition key, int epoch, long start);

    /// @return whether it is forgotten, on the disk
    CompletableFuture<Boolean> delete(ShareGroupPartition key);

    /// `null`: the group does not read that partition.
    @Nullable ShareProgress progress(ShareGroupPartition key);
}
