package io.mainstay.gateway.filter;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.Tag;

/// The algorithm and the parameters by which requests with one key are limited.
@Encoded
public sealed interface RateLimit {

    /// @param rate the refill rate in tokens per second
    /// @param burst the capacity of the bucket
    /// @param tokens the cost of a request
    @Tag(1)
    record TokenBucket(long rate, long burst, long tokens) implements RateLimit {}

    /// @param rate the requests per second
    @Tag(2)
    record LeakyBucket(long rate, long maxWaiting) implements RateLimit {}

    @Tag(3)
    record SlidingWindow(long maxRequests, long windowMs) implements RateLimit {}
}
