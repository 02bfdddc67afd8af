/// Implements Redis's protocol on top of the keyspace domain, with the commands about connections
/// and the server, and Sentinel and Cluster discovery. Start with [RedisConnection].
@NullMarked
package io.mainstay.head.redis;

import org.jspecify.annotations.NullMarked;
