package io.mainstay.head.http.redis;

import java.util.List;

/// The memory of the whole keyspace, and the databases of one namespace.
record RedisStatusJson(
        long usedBytes, long maxBytes, boolean automaticLimit, List<RedisDatabaseJson> databases) {}
