package io.mainstay.head.http.redis;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One step of a scan. The cursor is absent after the last.
record RedisKeysJson(List<RedisKeyJson> items, @Nullable String cursor) {}
