package io.mainstay.coordination.api;

import io.mainstay.common.Result;

import java.util.concurrent.CompletableFuture;

/// Removes namespaces from all trees. Thread-safe.
public interface CoordinationNamespaces {

    /// Counts the znodes of caches and of the gateway that [#remove] would delete.
    long countInternalZnodes(String namespace);

    /// Removes the root znodes, the internal ones and the sessions of a namespace that is about to be deleted. The result is a
    /// [Result.Kind#CONFLICT] if it has any other znode, or a lock, counter or filter.
    CompletableFuture<Result<Result.Empty>> remove(String namespace);
}
