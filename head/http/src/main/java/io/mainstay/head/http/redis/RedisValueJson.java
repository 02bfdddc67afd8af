package io.mainstay.head.http.redis;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// One page of a key's value. The cursor is absent on the last.
record RedisValueJson(
        RedisKeyJson key, long length, List<RedisElementJson> items, @Nullable String cursor) {}
