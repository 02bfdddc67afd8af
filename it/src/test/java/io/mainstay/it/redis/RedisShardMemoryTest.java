package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/// Bursts of writes to many raft groups that share the memory limit of one node.
@LongTest
@Tag("redis-shards")
class RedisShardMemoryTest {
    private static final long LIMIT_BYTES = 32 << 20;
    private static final int CLIENTS = 24;

    @Test
    void pipelinesThatExpandTheirInputStayNearTheLimit(@TempDir Path home) throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home);
                var threads = Executors.newCachedThreadPool()) {
            RedisShards.cli(node, "limit 32MiB");
            RedisShards.cli(node, "split 12");
            RedisShards.await(List.of(node), 12);

            long stored = 0;
            for (var client :
                    IntStream.range(0, CLIENTS)
                            .mapToObj(tag -> threads.submit(() -> burst(node, tag)))
                            .toList()) {
                stored += client.get();
            }

            assertThat(stored).isBetween(LIMIT_BYTES / 2, LIMIT_BYTES * 7 / 4);
        }
    }

    /// Returns the bytes that were stored.
    private static long burst(EmbeddedNode node, int tag) {
        try (Jedis jedis = new Jedis("127.0.0.1", node.redisPort(), 60_000);
                var pipeline = jedis.pipelined()) {
            IntStream.range(0, 200)
                    .forEach(key -> pipeline.setrange("{" + tag + "}" + key, 256 << 10, "x"));
            return pipeline.syncAndReturnAll().stream()
                    .mapToLong(reply -> reply instanceof Long length ? length : 0)
                    .sum();
        }
    }
}
