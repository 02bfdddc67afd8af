package io.mainstay.head.http.redis;

import org.jspecify.annotations.Nullable;

/// A key, without its value.
record RedisKeyJson(
        String name, String type, @Nullable Long ttlMs, @Nullable Long expiresAtMs, long bytes) {}
