package io.mainstay.gateway.token;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// Validates JWTs with keys that it fetches from the issuer. Thread-safe and non-blocking: a caller
/// that gets `UnknownKey` may wait for [#refreshKeys] and check again.
public interface TokenValidator {

    TokenVerdict check(String token, TokenRule rule, long nowMs);

    /// Returns a future that completes when a rule's keys have been fetched again, or `null` if they
    /// are never fetched.
    default @Nullable CompletableFuture<?> refreshKeys(TokenRule rule) {
        return null;
    }
}
