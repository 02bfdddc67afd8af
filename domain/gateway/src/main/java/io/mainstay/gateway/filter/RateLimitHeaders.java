package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.HeaderFields;

/// Writes the response headers of the IETF draft *RateLimit header fields for HTTP*.
final class RateLimitHeaders {

    private RateLimitHeaders() {}

    /// @param limit the requests allowed per `windowSeconds`
    /// @param remaining the requests left in the window
    /// @param resetSeconds the time until more requests are allowed
    static void add(
            HeaderFields fields,
            long limit,
            long windowSeconds,
            long remaining,
            long resetSeconds) {
        fields.add(
                "RateLimit-Policy",
                "\"default\";q=%d;w=%d".formatted(limit, Math.max(1, windowSeconds)));
        fields.add(
                "RateLimit",
                "\"default\";r=%d;t=%d"
                        .formatted(Math.max(0, remaining), Math.max(0, resetSeconds)));
    }
}
