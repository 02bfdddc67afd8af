package io.mainstay.gateway.filter;

import java.util.concurrent.CompletableFuture;

/// Stores the first response for each idempotency key, consistently across all nodes. Thread-safe;
/// no call blocks.
public interface IdempotencyStore {

    /// The result of claiming an idempotency key.
    sealed interface Claim {

        /// The key is new. The caller owns it and must call [#complete] or [#release].
        record First() implements Claim {}

        /// @param fingerprint the fingerprint of the request that produced the stored response
        record Completed(String fingerprint, DirectResponse response) implements Claim {}

        /// The first request has no response yet.
        record InProgress(String fingerprint) implements Claim {}

        /// The state of the key cannot be determined at the moment.
        record Unknown(String reason) implements Claim {}
    }

    /// @param id the request's id
    /// @param fingerprint the fingerprint of the request's content
    /// @param ttlMs how long the response is stored
    /// @param waitMs the maximum time to wait for the response to an in-progress request
    CompletableFuture<Claim> claim(String id, String fingerprint, long ttlMs, long waitMs);

    void complete(String id, String fingerprint, DirectResponse response);

    /// Releases the claim of a request that was not processed, so that a retry can claim the key.
    void release(String id);
}
