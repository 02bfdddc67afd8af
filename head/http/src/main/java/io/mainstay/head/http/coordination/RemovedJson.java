package io.mainstay.head.http.coordination;

/// The result of removing a Bloom filter or a cached key.
record RemovedJson(boolean removed) {}
