package io.mainstay.rocketmq.broker;

import io.mainstay.topics.api.QueueLocks;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Takes and releases [QueueLocks]. A release waits for commits, and a lock waits for the same client's earlier releases, which would otherwise end a lease that the client trusts. Thread-safe.
final class OrderlyLocks {
    /// Clients renew a lock every 20 s, and trust it for 30 s.
    private static final long LEASE_MS = 45_000;

    private record Holder(GroupKey group, String clientId) {}

    private final QueueLocks locks;
    private final Map<Holder, CompletableFuture<Void>> releases = new ConcurrentHashMap<>();

    OrderlyLocks(QueueLocks locks) {
        this.locks = locks;
    }

    CompletableFuture<Set<Long>> lock(
            GroupKey group, String clientId, Collection<Long> partitions) {
        return releases.getOrDefault(new Holder(group, clientId), CompletableFuture.allOf())
                .thenCompose(_ -> locks.lock(group.name(), clientId, partitions, LEASE_MS));
    }

    CompletableFuture<Void> unlock(
            GroupKey group,
            String clientId,
            Collection<Long> partitions,
            CompletableFuture<?> commits) {
        Holder holder = new Holder(group, clientId);
        CompletableFuture<Void> release =
                commits.thenCompose(_ -> locks.unlock(group.name(), clientId, partitions, 0));
        CompletableFuture<Void> all = releases.merge(holder, release, CompletableFuture::allOf);
        return all.whenComplete((_, _) -> releases.remove(holder, all));
    }
}
