package io.mainstay.kernel.controller;

import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.DataGroups;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// The callers on this node that wait for the first groups of a replication factor. Thread-safe,
/// except for [#tick].
final class GroupRequests {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final PlacementContext context;
    private final Map<Integer, Request> byFactor = new ConcurrentHashMap<>();

    private record Request(CompletableFuture<Integer> result, long deadline) {}

    GroupRequests(PlacementContext context) {
        this.context = context;
    }

    /// See [PlacementService#ensureQueueGroups].
    CompletableFuture<Integer> ensureGroups(int requestedFactor) {
        DataGroups intent = context.intent();
        int factor =
                context.probe.isPlacementEnabled()
                        ? intent.effectiveQueueFactor(requestedFactor)
                        : DataGroups.DEFAULT_FACTOR;
        if (factor == DataGroups.DEFAULT_FACTOR
                || isComplete(intent, factor)
                || (!byFactor.containsKey(factor)
                        && intent.withFactor(factor).size()
                                >= PlacementPlanner.MIN_ON_DEMAND_GROUPS)) {
            return CompletableFuture.completedFuture(factor);
        }
        return byFactor.computeIfAbsent(
                        factor,
                        _ ->
                                new Request(
                                        new CompletableFuture<>(),
                                        context.clock.nanoTime() + TIMEOUT.toNanos()))
                .result
                .copy();
    }

    /// The first topic waits for all groups, or its partitions would share the first of them.
    private static boolean isComplete(DataGroups intent, int factor) {
        return !intent.withFactor(factor).isEmpty()
                && intent.byId().values().stream()
                        .noneMatch(
                                group ->
                                        group.factor() == factor
                                                && group.state() == DataGroup.State.CREATING);
    }

    void tick() {
        byFactor.forEach(this::advance);
    }

    private void advance(int factor, Request request) {
        DataGroups intent = context.intent();
        if (isComplete(intent, factor) || context.clock.nanoTime() - request.deadline >= 0) {
            byFactor.remove(factor);
            if (intent.withFactor(factor).isEmpty()) {
                request.result.completeExceptionally(
                        new IOException(
                                "No raft group with replication factor %d was created within %d s: check that enough nodes are up and have free disk space"
                                        .formatted(factor, TIMEOUT.toSeconds())));
            } else {
                request.result.complete(factor);
            }
        } else if (!intent.requestedFactors().contains(factor)) {
            context.start(
                    "request factor " + factor,
                    () -> context.submit(new DataGroupCommand.RequestFactor(factor)));
        }
    }

    void close() {
        byFactor.values()
                .forEach(
                        request ->
                                request.result.completeExceptionally(
                                        new IOException("The node is stopping")));
    }
}
