package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.access.AccessProbes.Probe;
import io.mainstay.it.redis.RawRedisSocket;

import java.util.List;

/// The rows of [AccessProbes] for the Redis port. A client cannot name a namespace: these users all have the home `default`.
record RedisProbes(SecuredNode node) {

    List<Probe> all() {
        return List.of(
                probe("read a key", "GET probe"),
                probe("subscribe", "SUBSCRIBE probe"),
                probe("find the master", "SENTINEL MASTERS"),
                probe("write a key", "SET probe a"),
                probe("write in a transaction", "MULTI", "DEL probe", "EXEC"),
                probe("read in a script", "EVAL 'return redis.call(ARGV[1], KEYS[1])' 1 probe get"),
                probe(
                        "write in a script",
                        "EVAL 'return redis.call(ARGV[1], KEYS[1])' 1 probe del"),
                probe("publish", "PUBLISH probe a"),
                probe("turn on keyspace events", "CONFIG SET notify-keyspace-events Ex"),
                probe("set an eviction policy", "CONFIG SET maxmemory-policy noeviction"),
                probe("set the memory limit", "CONFIG SET maxmemory 0"));
    }

    private Probe probe(String action, String... commands) {
        return new Probe(
                "Redis",
                action,
                user -> {
                    try (RawRedisSocket client = node.redis(user)) {
                        String replies = client.call(commands);
                        if (replies.contains("NOPERM")) {
                            throw new AccessProbes.DeniedException();
                        }
                        assertThat(replies).as(action).doesNotContainPattern("(^| )-[A-Z]");
                    }
                });
    }
}
