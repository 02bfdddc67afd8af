package io.mainstay.head.http.redis;

import java.util.List;

/// The memory of all keys on the fullest node, and the databases of one namespace.
record RedisStatusJson(
        long usedBytes, long maxBytes, boolean automaticLimit, List<RedisDatabaseJson> databases) {}
