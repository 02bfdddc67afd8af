package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.JedisPooled;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Splits and merges a namespace on one node, which is the master of all shards.
class RedisSplitTest {
    private static final int KEYS = 300;

    @Test
    void clientsContinueThroughASplitAndAMerge(@TempDir Path home) throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home);
                var client = new RawRedisSocket(node.redisPort());
                var popper = new RawRedisSocket(node.redisPort());
                var reader = new RawRedisSocket(node.redisPort());
                var watcher = new RawRedisSocket(node.redisPort());
                var subscriber = new RawRedisSocket(node.redisPort())) {
            client.call(
                    IntStream.range(0, KEYS)
                            .mapToObj(i -> "SET k" + i + " " + i)
                            .toArray(String[]::new));
            String sha = client.call("SCRIPT LOAD \"return redis.call('GET', ARGV[1])\"");
            client.call("CONFIG SET maxmemory-policy volatile-ttl");
            popper.call("SELECT 2");
            popper.send("BLPOP jobs 0");
            reader.send("XREAD BLOCK 0 STREAMS s $");
            watcher.call("WATCH k1");
            subscriber.call("SUBSCRIBE news");
            Conditions.await(
                    "blocked clients",
                    RedisShards.DEADLINE,
                    () -> client.call("INFO clients").contains("blocked_clients:2"));

            RedisShards.cli(node, "split 3");
            RedisShards.await(List.of(node), 3);

            assertThat(subscriber.read()).isEqualTo(RawRedisSocket.CLOSED);
            client.call("SET k1 1", "SELECT 2", "RPUSH jobs a", "SELECT 0", "XADD s 1-1 f v");
            assertThat(popper.read()).isEqualTo("*2 jobs a");
            assertThat(reader.read()).contains("1-1");
            assertThat(watcher.call("MULTI", "INCR k1", "EXEC")).endsWith("*-1");
            assertThat(
                            client.call(
                                    "DEL s",
                                    "DBSIZE",
                                    "EVALSHA " + sha + " 1 k7 k7",
                                    "CONFIG GET maxmemory-policy"))
                    .isEqualTo(":1 | :300 | 7 | *2 maxmemory-policy volatile-ttl");
            assertClusterRules(client, sha);
            assertScans(node);
            String cursor = client.call("SCAN 0").split(" ", -1)[1];

            RedisShards.cli(node, "split 1");
            RedisShards.await(List.of(node), 1);

            assertThat(client.call("MGET k1 k2 k299", "DBSIZE")).isEqualTo("*3 1 2 299 | :300");
            assertThat(client.call("SCAN " + cursor)).startsWith("-ERR invalid cursor");
        }
    }

    private static void assertClusterRules(RawRedisSocket client, String sha) throws IOException {
        assertThat(client.call("MGET k1 k2")).startsWith("-CROSSSLOT");
        assertThat(client.call("MULTI", "INCR k1", "INCR k2", "EXEC")).contains("-CROSSSLOT");
        assertThat(client.call("EVALSHA " + sha + " 1 k1 k2")).contains("CROSSSLOT");
        assertThat(client.call("MULTI", "FLUSHALL", "EXEC")).contains("-ERR");
        assertThat(client.call("SWAPDB 0 1")).startsWith("-ERR");
        assertThat(client.call("RPUSH {k1}l 2", "SORT {k1}l GET k*")).contains("-CROSSSLOT");
        assertThat(client.call("WATCH k1", "MULTI", "DEL {k1}l", "GET k1", "EXEC"))
                .endsWith("*2 :1 1");
        assertThat(client.call("CLUSTER KEYSLOT 123456789", "INFO cluster"))
                .contains(":12739", "cluster_enabled:1");
    }

    private static void assertScans(EmbeddedNode node) {
        try (var jedis = new JedisPooled("127.0.0.1", node.redisPort())) {
            assertThat(jedis.scanIteration(7, "*").collect(new ArrayList<>()))
                    .hasSize(KEYS)
                    .containsExactlyInAnyOrderElementsOf(jedis.keys("*"));
        }
        assertThat(RedisShards.cli(node, "list k29*")).contains("k290", "k295", "k299");
        assertThat(RedisShards.cli(node, "status")).contains("300");
        assertThat(RedisShards.cli(node, "shards")).contains("-16383");
    }
}
