package io.mainstay.gateway.filter;

import io.mainstay.gateway.filter.LocalRateLimiter.Decision;

import java.util.concurrent.CompletableFuture;

/// Counts requests once for all nodes of a cluster. Thread-safe; no call blocks.
public interface SharedRateLimiter {

    /// @param isFallback whether this node decided alone, because the cluster's count was unavailable
    record Outcome(Decision decision, boolean isFallback) {}

    /// Counts a request if the limit allows it. The future never fails.
    CompletableFuture<Outcome> take(String key, RateLimit limit);

    /// Returns a limiter for which one table is the whole count.
    static SharedRateLimiter of(LocalRateLimiter counts) {
        return (key, limit) ->
                CompletableFuture.completedFuture(new Outcome(counts.take(key, limit), false));
    }
}
