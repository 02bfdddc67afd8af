package io.mainstay.kernel.controller;

import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.NodePool;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// The callers on this node that wait for the first groups of a replication factor and pool. Thread-safe,
/// except for [#tick].
final class GroupRequests {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final PlacementContext context;
    private final Map<Key, Request> pending = new ConcurrentHashMap<>();

    private record Key(int factor, NodePool pool) {}

    private record Request(CompletableFuture<Integer> result, long deadline) {}

    GroupRequests(PlacementContext context) {
        this.context = context;
    }

    /// See [PlacementService#ensureQueueGroups].
    CompletableFuture<Integer> ensureGroups(int requestedFactor, NodePool wanted) {
        DataGroups intent = context.intent();
        int factor = intent.effectiveQueueFactor(requestedFactor);
        Key key =
                new Key(factor, wanted.resolve(NodePool.withDataGroups(context.roles())::contains));
        if (key.equals(new Key(DataGroups.DEFAULT_FACTOR, NodePool.GENERAL))
                || isComplete(intent, key)
                || (!pending.containsKey(key)
                        && intent.withFactor(key.factor, key.pool).size()
                                >= PlacementPlanner.MIN_ON_DEMAND_GROUPS)) {
            return CompletableFuture.completedFuture(factor);
        }
        return pending.computeIfAbsent(
                        key,
                        _ ->
                                new Request(
                                        new CompletableFuture<>(),
                                        context.clock.nanoTime() + TIMEOUT.toNanos()))
                .result
                .copy();
    }

    /// The first topic waits for all groups, or its partitions would share the first of them.
    private static boolean isComplete(DataGroups intent, Key key) {
        return !intent.withFactor(key.factor, key.pool).isEmpty()
                && intent.byId().values().stream()
                        .noneMatch(
                                group ->
                                        group.factor() == key.factor
                                                && intent.poolOf(group.id()).equals(key.pool)
                                                && group.state() == DataGroup.State.CREATING);
    }

    void tick() {
        pending.forEach(this::advance);
    }

    private void advance(Key key, Request request) {
        int factor = key.factor;
        DataGroups intent = context.intent();
        if (isComplete(intent, key) || context.clock.nanoTime() - request.deadline >= 0) {
            pending.remove(key);
            if (intent.withFactor(key.factor, key.pool).isEmpty()) {
                request.result.completeExceptionally(
                        new IOException(
                                "No raft group with replication factor %d was created within %d s: check that enough nodes%s are up and have free disk space"
                                        .formatted(
                                                factor,
                                                TIMEOUT.toSeconds(),
                                                key.pool.equals(NodePool.GENERAL)
                                                        ? ""
                                                        : " for " + key.pool.label())));
            } else {
                request.result.complete(factor);
            }
        } else if (factor != DataGroups.DEFAULT_FACTOR
                && !intent.requestedFactors().contains(factor)) {
            context.start(
                    "request factor " + factor,
                    () -> context.submit(new DataGroupCommand.RequestFactor(factor)));
        }
    }

    void close() {
        pending.values()
                .forEach(
                        request ->
                                request.result.completeExceptionally(
                                        new IOException("The node is stopping")));
    }
}
