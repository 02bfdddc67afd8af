package io.mainstay.gateway.filter;

import io.mainstay.gateway.token.TokenValidator;

/// What filters use that is not of one request. Thread-safe.
public record FilterServices(
        LocalRateLimiter rateLimiter, TokenLeaseCache leases, TokenValidator tokenValidator, IdempotencyStore idempotencyStore, BulkheadRegistry bulkheads) {}
