package io.mainstay.head.gateway;

import io.mainstay.gateway.http.HeaderFields;

/// A copy of a response for the cache or the idempotency filter, collected while the response
/// streams to the client.
record ResponseCopy(int status, HeaderFields fields, BodyAggregator body) {}
