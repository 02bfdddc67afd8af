package io.mainstay.gateway.filter;

import java.util.concurrent.CompletableFuture;

/// Token buckets that all nodes of a cluster share. Thread-safe; no call blocks.
public interface SharedTokenBuckets {

    /// The owner of a bucket did not answer.
    long UNAVAILABLE = -1;

    /// Takes up to `requested` tokens out of a bucket, for this node to spend.
    ///
    /// @param rate tokens that come each second
    /// @param burst what fits in
    /// @return how many it got, or [#UNAVAILABLE]
    CompletableFuture<Long> lease(String key, double rate, long burst, long requested);
}
