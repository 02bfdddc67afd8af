/// Compares the Redis port with Valkey. Start with [RedisBench].
@NullMarked
package io.mainstay.bench.redis;

import org.jspecify.annotations.NullMarked;
