package io.mainstay.head.http.redis;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The placement of a namespace's keys.
record RedisShardsJson(
        int count, boolean settled, @Nullable String problem, List<RedisShardJson> shards) {}
