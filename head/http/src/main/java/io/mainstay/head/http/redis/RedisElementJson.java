package io.mainstay.head.http.redis;

/// A string, or an element of a collection.
///
/// @param label a field, index, score or entry id; empty for a string and a set
record RedisElementJson(String label, String value, boolean truncated) {}
