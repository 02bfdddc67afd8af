package io.mainstay.head.http.messaging;

/// The number of messages of a batch with each outcome.
record PublishedBatchJson(int published, int unrouted, int refused, int unknown) {}
