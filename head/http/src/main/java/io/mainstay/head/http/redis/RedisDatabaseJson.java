package io.mainstay.head.http.redis;

/// A database.
///
/// @param expires the number of keys with a TTL
record RedisDatabaseJson(int number, long keys, long expires, long bytes, String eviction) {}
