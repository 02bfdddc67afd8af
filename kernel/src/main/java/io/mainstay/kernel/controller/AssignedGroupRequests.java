package io.mainstay.kernel.controller;

import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroupCommand;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// The callers on this node that wait for the group of a replica assignment. Confined to the thread
/// that ticks, except for [#ensureGroupOn].
final class AssignedGroupRequests {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private record Assignment(int factor, List<Integer> nodes) {}

    private static final class Request {
        final CompletableFuture<Integer> result = new CompletableFuture<>();
        final long deadline;

        /// The selected group; 0 for none.
        int group;

        boolean isSubmitting;

        Request(long deadline) {
            this.deadline = deadline;
        }
    }

    private final PlacementContext context;
    private final ClusterObserver observer;

    /// A completed request stays until its group is pinned, so that no other one selects that group.
    private final Map<Assignment, Request> requests = new LinkedHashMap<>();

    AssignedGroupRequests(PlacementContext context, ClusterObserver observer) {
        this.context = context;
        this.observer = observer;
    }

    /// See [PlacementService#ensureGroupOn].
    CompletableFuture<Integer> ensureGroupOn(int factor, List<Integer> nodes) {
        Assignment assignment = new Assignment(factor, List.copyOf(nodes));
        return context.confine(CompletableFuture.completedFuture(assignment))
                .thenCompose(this::enqueue);
    }

    private CompletableFuture<Integer> enqueue(Assignment assignment) {
        Request request = requests.get(assignment);
        if (request == null || request.result.isDone()) {
            int selected = request == null ? 0 : request.group;
            request = new Request(context.clock.nanoTime() + TIMEOUT.toNanos());
            request.group = selected;
            requests.put(assignment, request);
        }
        return request.result;
    }

    void tick() {
        if (requests.isEmpty()) {
            return;
        }
        PlanInput input = observer.input(false, false);
        requests.forEach(
                (assignment, request) -> {
                    if (isExpired(request)) {
                        request.result.completeExceptionally(
                                new IOException(
                                        "No raft group was created on nodes %s within %d s: check that they are up and have free disk space"
                                                .formatted(assignment.nodes, TIMEOUT.toSeconds())));
                    } else if (!request.result.isDone() && !request.isSubmitting) {
                        advance(input, assignment, request);
                    }
                });
        Set<Integer> pinned = input.intent().constraints().pins().keySet();
        requests.values()
                .removeIf(
                        request ->
                                request.result.isDone()
                                        && (isExpired(request) || pinned.contains(request.group)));
    }

    private boolean isExpired(Request request) {
        return context.clock.nanoTime() - request.deadline >= 0;
    }

    private void advance(PlanInput input, Assignment assignment, Request request) {
        DataGroup selected = input.intent().find(request.group);
        if (selected != null && input.intent().constraints().pinOf(selected.id()).isEmpty()) {
            if (selected.isActive()) {
                request.result.complete(selected.id());
            }
            return;
        }
        request.group = 0;
        Set<Integer> taken =
                requests.values().stream().map(each -> each.group).collect(Collectors.toSet());
        switch (new AssignedGroupSelector(input, assignment.factor, assignment.nodes)
                .select(taken)) {
            case AssignedGroupSelector.Existing(int group) -> {
                request.group = group;
                request.result.complete(group);
            }
            case AssignedGroupSelector.New(List<Integer> replicas) -> {
                int id = Math.max(input.intent().lastId(), Collections.max(taken)) + 1;
                context.start(
                        "create a group for " + assignment,
                        () ->
                                create(
                                        request,
                                        new DataGroupCommand.CreateReserved(
                                                id,
                                                assignment.factor,
                                                replicas,
                                                replicas.getFirst())));
            }
            case AssignedGroupSelector.LimitReached(int limit) ->
                    request.result.completeExceptionally(
                            new IllegalStateException(
                                    "The cluster has reached its limit of %d different replica assignments: reuse one, or omit the assignment"
                                            .formatted(limit)));
            case AssignedGroupSelector.TooFewNodes() -> {}
        }
    }

    private CompletableFuture<Boolean> create(
            Request request, DataGroupCommand.CreateReserved command) {
        request.group = command.group();
        request.isSubmitting = true;
        return context.submit(command)
                .thenApply(
                        isCreated -> {
                            request.isSubmitting = false;
                            request.group = isCreated ? command.group() : 0;
                            return isCreated;
                        });
    }
}
