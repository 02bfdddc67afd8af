package io.mainstay.coordination.service;

import io.mainstay.common.KnownNamespaces;
import io.mainstay.common.Result;
import io.mainstay.coordination.api.CoordinationNamespaces;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Removes namespaces from the replicated trees, and from this node's memory.
record TreeNamespaceRemover(
        List<CoordinationService> trees, FeatureGate features, KnownNamespaces known)
        implements CoordinationNamespaces {

    static final Duration TICK = Duration.ofSeconds(1);

    private static final Result<Result.Empty> DONE = new Result.Applied<>(Result.Empty.VALUE);

    @Override
    public long countInternalZnodes(String namespace) {
        return features.isEnabled(Feature.NAMESPACE_CLEANUP)
                ? trees.stream().mapToLong(tree -> tree.in(namespace).tree().countInternal()).sum()
                : 0;
    }

    @Override
    public CompletableFuture<Result<Result.Empty>> remove(String namespace) {
        CompletableFuture<Result<Result.Empty>> all = CompletableFuture.completedFuture(DONE);
        if (features.isEnabled(Feature.NAMESPACE_CLEANUP)) {
            for (CoordinationService tree : trees) {
                CompletableFuture<Result<Object>> reply = new CompletableFuture<>();
                tree.removeNamespace(namespace, reply::complete);
                all =
                        all.thenCombine(
                                reply,
                                (earlier, next) ->
                                        earlier.flatMap(_ -> next)
                                                .flatMap(isGone -> resultOf(namespace, isGone)));
            }
        }
        return all;
    }

    private static Result<Result.Empty> resultOf(String namespace, Object isGone) {
        return Boolean.TRUE.equals(isGone)
                ? DONE
                : new Result.Rejected<>(
                        Result.Kind.CONFLICT,
                        "Namespace '%s' still has znodes, locks, counters or filters"
                                .formatted(namespace));
    }

    void tick() {
        trees.forEach(tree -> tree.releaseDeleted(known));
    }
}
