package io.mainstay.gateway.token;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// Validates JWTs with keys that it fetches from the issuer. Thread-safe and non-blocking: a caller
/// that gets `UnknownKey` may wait for [#latestFetch] and check again.
public interface TokenValidator {

    TokenVerdict check(String token, TokenRule rule, long nowMs);

    /// Returns a future that completes when the latest fetch of a rule's keys has ended, or `null`
    /// if there is none.
    default @Nullable CompletableFuture<?> latestFetch(TokenRule rule) {
        return null;
    }
}
