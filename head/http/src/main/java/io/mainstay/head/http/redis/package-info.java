/// `/api/v1/redis`: the databases, memory limit and keys of the Redis keyspace. Start with
/// [RedisRoutes].
@NullMarked
package io.mainstay.head.http.redis;

import org.jspecify.annotations.NullMarked;
