package io.mainstay.topics.api;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Leases that give one client of a consumer group a partition to itself, for orderly consumption.
/// They are replicated with the partition, so they survive failovers.
///
/// Works at any node. Partitions are [ids][TopicView#partitionId]; the caller
/// takes them from its own namespace and checks permissions. Thread-safe and non-blocking.
public interface QueueLocks {
    /// Longer names of groups and clients get no locks.
    int MAX_NAME_LENGTH = 512;

    /// Acquires or renews locks. Never fails.
    ///
    /// @param leaseMs must exceed the time for which the client trusts a lock
    /// @return the partitions that the client now holds; it lacks those that are unavailable
    CompletableFuture<Set<Long>> lock(
            String group, String client, Collection<Long> partitions, long leaseMs);

    /// Ends the leases that the client got through this node before this call. One that it got
    /// through another node has to expire, because it may be newer than this request. Never fails.
    ///
    /// @param graceMs the time for which the client may still trust its locks; 0 if it has released them
    CompletableFuture<Void> unlock(
            String group, String client, Collection<Long> partitions, long graceMs);

    /// Returns the client of each locked partition. Fails if one is unavailable.
    CompletableFuture<Map<Long, String>> holders(String group, Collection<Long> partitions);
}
