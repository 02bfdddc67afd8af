package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.HeaderFields;

/// What a client is told of its limit, as the IETF's draft *RateLimit header fields for HTTP* has it.
final class RateLimitHeaders {

    private RateLimitHeaders() {}

    /// @param limit requests in `windowSeconds`
    /// @param remaining of them
    /// @param resetSeconds until there are more
    static void add(HeaderFields fields, long limit, long windowSeconds, long remaining, long resetSeconds) {
        fields.add(
                "RateLimit-Policy",
                "\"default\";q=%d;w=%d".formatted(limit, Math.max(1, windowSeconds)));
        fields.add(
                "RateLimit",
                "\"default\";r=%d;t=%d".formatted(Math.max(0, remaining), Math.max(0, resetSeconds)));
    }
}
