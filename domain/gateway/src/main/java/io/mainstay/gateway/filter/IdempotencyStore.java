package io.mainstay.gateway.filter;

import java.util.concurrent.CompletableFuture;

/// First answers to requests that clients may send again, the same on all nodes. Thread-safe; no call blocks.
public interface IdempotencyStore {

    /// What is known of a request.
    sealed interface Claim {

        /// Nobody has sent it before: it is the caller's to answer, by [#complete] or [#release].
        record First() implements Claim {}

        /// @param fingerprint of the request that was answered so
        record Completed(String fingerprint, DirectResponse response) implements Claim {}

        /// The first one has no answer yet.
        record InProgress(String fingerprint) implements Claim {}

        /// It cannot be known now.
        record Unknown(String reason) implements Claim {}
    }

    /// @param id of the request
    /// @param fingerprint of its content
    /// @param ttlMs how long the answer is kept
    /// @param waitMs for the answer of one that is under way, at most
    CompletableFuture<Claim> claim(String id, String fingerprint, long ttlMs, long waitMs);

    void complete(String id, String fingerprint, DirectResponse response);

    /// Nothing was done: the next one may try.
    void release(String id);
}
