package io.mainstay.head.http.coordination;

/// A shared cache.
record CacheJson(String name, long keys) {}
