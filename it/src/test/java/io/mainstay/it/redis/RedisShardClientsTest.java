package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.cluster.RedisClusterClient;
import io.mainstay.cli.CliJson;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisCluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Stock clients of Redis Cluster on a split namespace.
@LongTest
@Tag("redis-shards")
class RedisShardClientsTest {
    private static final String HOST = "127.0.0.1";
    private static final int KEYS = 200;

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
        split(5);
    }

    private static void split(int shards) {
        RedisShards.cli(cluster.node(1), "split " + shards);
        RedisShards.await(cluster.nodes(), shards);
        cluster.awaitBalanced();
    }

    private static int port() {
        return cluster.node(4).redisPort();
    }

    private JedisCluster jedis() {
        return closeLater(new JedisCluster(new HostAndPort(HOST, port()), 60_000, 20));
    }

    @BeforeEach
    void flush() {
        jedis().flushAll();
    }

    @Test
    void jedisAndLettuceCountExactlyWhileSlotsMove() throws Exception {
        JedisCluster jedis = jedis();
        RedisClusterClient client =
                closeLater(RedisClusterClient.create(RedisURI.create(HOST, port())));
        var lettuce = client.connect().sync();
        var resharding =
                CompletableFuture.runAsync(
                        () -> {
                            split(2);
                            split(5);
                        });
        long count = 0;
        do {
            for (int i = 0; i < KEYS; i++) {
                assertThat(jedis.incr("k" + i)).isEqualTo(count + 1);
                assertThat(lettuce.incr("k" + i)).isEqualTo(count + 2);
            }
            count += 2;
        } while (!resharding.isDone());
        resharding.get();
        client.refreshPartitions();

        assertThat(lettuce.dbsize()).isEqualTo(KEYS);
        assertThat(ScanIterator.scan(lettuce).stream())
                .hasSize(KEYS)
                .containsExactlyInAnyOrderElementsOf(lettuce.keys("*"));
        assertThat(lettuce.mget("k1", "k2", "k3"))
                .extracting(value -> value.getValue())
                .containsOnly("" + count);
    }

    @Test
    void scriptsAndFunctionsReachEveryShard() {
        JedisCluster jedis = jedis();
        String sha = jedis.scriptLoad("return redis.call('INCR', KEYS[1])");
        jedis.functionLoad(
                "#!lua name=counters\nredis.register_function('add', function(keys) return redis.call('INCR', keys[1]) end)");
        for (int i = 0; i < 30; i++) {
            assertThat(jedis.evalsha(sha, 1, "k" + i)).isEqualTo(1L);
            assertThat(jedis.fcall("add", List.of("k" + i), List.of())).isEqualTo(2L);
        }
    }

    @Test
    void messagesOfEveryShardReachASubscriberOnce() throws IOException {
        JedisCluster jedis = jedis();
        RawRedisSocket subscriber = closeLater(new RawRedisSocket(port()));
        subscriber.call("SUBSCRIBE news", "SSUBSCRIBE local");
        for (int i = 0; i < 30; i++) {
            assertThat(jedis.eval("return redis.call('PUBLISH', 'news', KEYS[1])", 1, "k" + i))
                    .isEqualTo(1L);
            assertThat(subscriber.read()).endsWith("news k" + i);
            assertThat(jedis.publish("news", "plain")).isOne();
            assertThat(subscriber.read()).endsWith("news plain");
        }
        assertThat(jedis.spublish("local", "sharded")).isOne();
        assertThat(subscriber.read()).endsWith("smessage local sharded");
    }

    @Test
    void redissonHandsOverALock() throws Exception {
        Config config = new Config().setNettyThreads(2);
        config.useClusterServers()
                .setTimeout(30_000)
                .addNodeAddress("redis://" + HOST + ":" + port());
        RedissonClient redisson = Redisson.create(config);
        resources.push(redisson::shutdown);
        RLock lock = redisson.getLock("lock");
        lock.lock(1, TimeUnit.HOURS);
        var successor = lock.lockAsync(1, TimeUnit.HOURS, -1);
        RawRedisSocket observer = closeLater(new RawRedisSocket(port()));
        Conditions.await(
                "a waiter",
                RedisShards.DEADLINE,
                () -> observer.call("PUBSUB CHANNELS", "PUBSUB SHARDCHANNELS").contains("{lock}"));

        lock.unlock();
        successor.get(1, TimeUnit.MINUTES);

        assertThat(lock.isHeldByThread(-1)).isTrue();
    }

    @Test
    void groupsOnANodeShareItsMemoryLimit() {
        JedisCluster jedis = jedis();
        EmbeddedNode node = cluster.node(1);
        resources.push(() -> RedisShards.cli(node, "limit auto"));
        resources.push(() -> RedisShards.cli(node, "eviction noeviction --db 0"));
        IntStream.range(0, KEYS).forEach(i -> jedis.set("k" + i, "v".repeat(10_000)));

        RedisShards.cli(node, "limit 1MiB");
        Conditions.await(
                "a rejected write",
                RedisShards.DEADLINE,
                () -> {
                    try (var client = new RawRedisSocket(port())) {
                        return client.call("READONLY", "SET a b").contains("-OOM");
                    }
                });
        RedisShards.cli(node, "eviction allkeys-lru --db 0");

        Conditions.await("evictions", RedisShards.DEADLINE, () -> usedBytes(node) <= 1 << 20);
        assertThat(usedBytes(node)).isGreaterThan(800_000);
        assertThat(jedis.set("a", "b")).isEqualTo("OK");
    }

    private static long usedBytes(EmbeddedNode node) {
        return ((Number)
                        CliJson.member(
                                CliJson.parse(RedisShards.cli(node, "status -o json")),
                                "usedBytes"))
                .longValue();
    }

    @Test
    void valkeyCliFollowsRedirectionsAndChecksTheCluster() throws Exception {
        String cli = TestTools.require("valkey-cli");
        assertThat(run(cli, "-p", "" + port(), "SET", "foo", "1"))
                .startsWith("MOVED 12182 127.0.0.1:");
        assertThat(run(cli, "-c", "-p", "" + port(), "INCR", "foo")).isEqualTo("1");
        assertThat(run(cli, "--cluster", "check", HOST + ":" + port()))
                .contains("All nodes agree", "All 16384 slots covered", "1 keys in");
    }

    @Test
    void mastersKeepTheirSlotsCoveredDuringADrain() throws Exception {
        JedisCluster jedis = jedis();
        IntStream.range(0, KEYS).forEach(i -> jedis.set("k" + i, "v"));
        resources.push(cluster::awaitBalanced);
        resources.push(() -> cluster.call("DELETE", "/nodes/n2/drained", ""));
        cluster.cli("drain n2");
        Conditions.await(
                "a share of the keys at each master",
                RedisShards.DEADLINE,
                () -> {
                    long sum = 0;
                    for (int id : List.of(1, 3, 4)) {
                        try (var master = new RawRedisSocket(cluster.node(id).redisPort())) {
                            String size = master.call("DBSIZE");
                            if (!size.matches(":[1-9]\\d*")) {
                                return false;
                            }
                            sum += Long.parseLong(size.substring(1));
                        }
                    }
                    return sum == KEYS;
                });
        RawRedisSocket replica = closeLater(new RawRedisSocket(cluster.node(2).redisPort()));
        assertThat(replica.call("SCAN 0")).startsWith("-CLUSTERDOWN");
        assertThat(replica.call("READONLY", "DBSIZE")).startsWith("+OK | -CLUSTERDOWN");
        Jedis reader = closeLater(new Jedis("127.0.0.1", cluster.node(2).redisPort(), 60_000));
        reader.readonly();
        Set<String> scanned = new HashSet<>();
        String cursor = "0";
        do {
            var page = reader.scan(cursor);
            scanned.addAll(page.getResult());
            cursor = page.getCursor();
        } while (!cursor.equals("0"));
        assertThat(scanned).hasSize(KEYS);
    }

    @Test
    void scriptThatExcludesClustersIsRejected() {
        assertThatThrownBy(() -> jedis().eval("#!lua flags=no-cluster\nreturn 1", 1, "key"))
                .hasMessageContaining("'no-cluster' flag");
    }

    @Test
    void redisPyPipelinesAndScans() throws Exception {
        String script =
                """
                import redis, sys
                client = redis.RedisCluster('127.0.0.1', int(sys.argv[1]))
                client.mset_nonatomic({f'k{i}': i for i in range(200)})
                pipeline = client.pipeline()
                for key in client.scan_iter():
                    pipeline.incr(key)
                print(sum(pipeline.execute()), len(client.get_primaries()) > 1)
                """;
        assertThat(run(TestTools.requirePython("redis"), "-c", script, "" + port()))
                .isEqualTo("20100 True");
    }

    private String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        resources.push(process::destroy);
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }
}
