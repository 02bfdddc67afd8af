package io.mainstay.gateway.filter;

import io.mainstay.gateway.token.TokenValidator;

/// The node-wide services that filters use across requests. Thread-safe.
public record FilterServices(
        LocalRateLimiter rateLimiter,
        SharedRateLimiter sharedRateLimiter,
        TokenValidator tokenValidator,
        IdempotencyStore idempotencyStore,
        BulkheadRegistry bulkheads) {}
