package io.mainstay.head.http.redis;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// One step of a scan. The cursor is absent after the last.
record RedisKeysJson(List<RedisKeyJson> items, @Nullable String cursor) {}
