package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The clients of a node that has no replica of their keys.
@LongTest
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("redis-shards")
class RedisRelayTest {
    @AutoClose private static TestCluster<EmbeddedNode> cluster;

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        cluster = RedisShards.withGateway(home);
    }

    private RawRedisSocket connect(int node) throws IOException {
        return closeLater(new RawRedisSocket(cluster.node(node).redisPort()));
    }

    private RawRedisSocket block(String command) throws IOException {
        RawRedisSocket client = connect(4);
        RawRedisSocket observer = connect(4);
        String id = client.call("CLIENT ID").substring(1);
        client.send(command);
        Conditions.await(
                "a blocked client",
                RedisShards.DEADLINE,
                () -> observer.call("CLIENT LIST ID " + id).contains("flags=b"));
        return client;
    }

    @Test
    void largeValuesPassANodeThatStoresNone() throws IOException {
        byte[] key = {'k'};
        byte[] value = new byte[5 << 20];
        new Random(1).nextBytes(value);
        Jedis jedis = closeLater(new Jedis("127.0.0.1", cluster.node(4).redisPort(), 60_000));
        jedis.set(key, value);
        var pipeline = jedis.pipelined();
        var reads = Stream.generate(() -> pipeline.get(key)).limit(12).toList();
        pipeline.sync();

        assertThat(reads).allMatch(read -> Arrays.equals(read.get(), value));
        assertThat(connect(4).call("INFO memory")).contains("used_memory:0\r");
        assertThat(RedisShards.cli(cluster.node(4), "list k")).contains("string");
    }

    @Test
    void subscribersAndCachesSeeTheWritesOfOtherNodes() throws IOException {
        RawRedisSocket client = connect(4);
        client.call("HELLO 3", "CLIENT TRACKING ON", "GET cached", "SUBSCRIBE news");

        assertThat(connect(4).call("MULTI", "PUBSUB NUMSUB news", "EXEC")).endsWith("news :1");
        assertThat(connect(1).call("PUBLISH news hello")).isEqualTo(":1");
        assertThat(client.read()).isEqualTo(">3 message news hello");
        connect(2).call("SET cached 1");
        assertThat(client.read()).isEqualTo(">2 invalidate *1 cached");
        assertThat(client.call("OBJECT IDLETIME cached")).startsWith(":");
    }

    @Test
    void clientThatDisconnectsTakesNoElement() throws IOException {
        block("BLPOP abandoned 0").close();
        assertThat(connect(1).call("RPUSH abandoned a", "BLPOP abandoned 0"))
                .endsWith("abandoned a");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void orderlyStopOfTheServingNodeFailsNoCommand() throws Exception {
        RawRedisSocket blocked = block("BLPOP jobs 0");
        RawRedisSocket client = connect(4);
        client.call("SET n 0");
        Number leader =
                (Number)
                        CliJson.member(
                                CliJson.list(RedisShards.layout(cluster.node(4)), "shards")
                                        .getFirst(),
                                "leader");

        var stop = CompletableFuture.runAsync(() -> cluster.stop(leader.intValue()));
        for (int n = 2; !stop.isDone(); n += 2) {
            assertThat(client.call("INCR n", "INCR n")).isEqualTo(":%d | :%d", n - 1, n);
        }

        assertThat(client.call("RPUSH jobs a")).isEqualTo(":1");
        assertThat(blocked.read()).isEqualTo("*2 jobs a");
    }
}
