package io.mainstay.gateway.filter;

import java.util.concurrent.CompletableFuture;

/// Token buckets that all nodes of a cluster share. Thread-safe; no call blocks.
public interface SharedTokenBuckets {

    /// The result when the bucket's owner did not respond.
    long UNAVAILABLE = -1;

    /// Removes up to `requested` tokens from a bucket, for this node to spend.
    ///
    /// @param rate the refill rate in tokens per second
    /// @param burst the capacity of the bucket
    /// @return the number of tokens granted, or [#UNAVAILABLE]
    CompletableFuture<Long> lease(String key, double rate, long burst, long requested);
}
