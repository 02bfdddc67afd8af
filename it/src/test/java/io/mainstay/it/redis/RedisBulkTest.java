package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/// Large values, commands and pipelines on a heap of 512 MiB.
@LongTest
class RedisBulkTest {
    @AutoClose private static NodeProcess node;

    @AutoClose private final Jedis redis = new Jedis("127.0.0.1", node.redisPort(), 120_000);

    @BeforeAll
    static void start(@TempDir Path home) {
        node =
                NodeProcess.start(
                        JavaProcess.sameJava(),
                        List.of("-Xmx512m", "-XX:+ExitOnOutOfMemoryError"),
                        home);
    }

    @BeforeEach
    void flush() {
        redis.flushAll();
    }

    @Test
    void largestValuesFillACacheAndSurviveARestart() {
        redis.configSet("maxmemory-policy", "allkeys-lru");
        byte[] value = new byte[30_000_000];
        for (byte i = 0; i < 8; i++) {
            assertThat(redis.set(new byte[] {i}, value)).isEqualTo("OK");
        }
        redis.configSet("maxmemory-policy", "noeviction");
        node.kill();
        node.restart();
        try (Jedis again = new Jedis("127.0.0.1", node.redisPort(), 120_000)) {
            assertThat(again.get(new byte[] {7}).length).isEqualTo(value.length);
        }
    }

    @Test
    void manyKeysAreDeletedAtOnce() {
        for (int first = 0; first < 250_000; first += 50_000) {
            redis.eval(
                    "for i = ARGV[1], ARGV[1] + 49999 do redis.call('SET', string.format('%052d', i), 1) end",
                    0, "" + first);
        }
        assertThat(
                        redis.del(
                                IntStream.range(0, 250_000)
                                        .mapToObj("%052d"::formatted)
                                        .toArray(String[]::new)))
                .isEqualTo(250_000);
    }

    @Test
    void largeSetsAreUnited() {
        for (int first = 0; first < 600_000; first += 50_000) {
            redis.eval(
                    "for i = ARGV[1], ARGV[1] + 49999 do redis.call('SADD', 'set', 'user:' .. i) end",
                    0,
                    "" + first);
        }
        assertThat(redis.sunionstore("set", "set", "none")).isEqualTo(600_000);
        assertThat(redis.zunionstore("set", "set")).isEqualTo(600_000);
    }

    @Test
    void pipelineIsWrittenBeforeAnyReplyIsRead() throws IOException {
        String key = "k".repeat(100);
        String value = "v".repeat(1_000);
        redis.set(key, value);
        try (var client = new RawRedisSocket(node.redisPort())) {
            client.send(Collections.nCopies(200_000, "GET " + key).toArray(String[]::new));
            for (int i = 0; i < 200_000; i++) {
                assertThat(client.read()).isEqualTo(value);
            }
        }
    }
}
