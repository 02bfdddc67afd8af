package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.mainstay.it.ExamplePaths;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.params.XReadGroupParams;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs Jedis, Lettuce and Redisson against a node in another process.
@Timeout(120)
class RedisClientsTest {
    @AutoClose private static NodeProcess node;

    @AutoClose("shutdown")
    private static RedissonClient redisson;

    @BeforeAll
    static void start(@TempDir Path home) {
        node = NodeProcess.start(home);
        Config config = new Config().setNettyThreads(2);
        config.useSingleServer()
                .setAddress(url())
                .setDatabase(1)
                .setConnectionMinimumIdleSize(2)
                .setTimeout(60_000);
        redisson = Redisson.create(config);
    }

    private static String url() {
        return "redis://127.0.0.1:" + node.redisPort();
    }

    private static Jedis jedis(RedisProtocol protocol) {
        return new Jedis(
                new HostAndPort("127.0.0.1", node.redisPort()),
                DefaultJedisClientConfig.builder()
                        .protocol(protocol)
                        .database(2)
                        .timeoutMillis(60_000)
                        .build());
    }

    @ParameterizedTest
    @EnumSource
    void jedisUsesTransactionsPipelinesAndStreams(RedisProtocol protocol) {
        try (Jedis jedis = jedis(protocol);
                Jedis rival = jedis(protocol)) {
            jedis.flushDB();
            jedis.watch("lock");
            assertThat(rival.set("lock", "a", SetParams.setParams().nx().ex(600))).isEqualTo("OK");
            Transaction transaction = jedis.multi();
            transaction.set("lock", "b");
            assertThat(transaction.exec()).isNull();

            Pipeline pipeline = jedis.pipelined();
            IntStream.range(0, 5_000).forEach(_ -> pipeline.zincrby("scores", 0.5, "ann"));
            assertThat(pipeline.syncAndReturnAll()).hasSize(5_000).endsWith(2_500.0);
            assertThat(jedis.zrangeWithScores("scores", 0, -1).getFirst().getScore())
                    .isEqualTo(2_500);

            jedis.xgroupCreate("orders", "billing", new StreamEntryID(), true);
            StreamEntryID id = rival.xadd("orders", StreamEntryID.NEW_ENTRY, Map.of("item", "tea"));
            var read =
                    jedis.xreadGroup(
                            "billing",
                            "a",
                            new XReadGroupParams().block(0),
                            Map.of("orders", StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY));
            assertThat(read.getFirst().getValue().getFirst().getFields())
                    .containsEntry("item", "tea");
            assertThat(jedis.xack("orders", "billing", id)).isOne();
            assertThat(jedis.commandInfo("get").get("get").getArity()).isEqualTo(2);
        }
    }

    @Test
    void lettuceSellsEachItemOnceAndReceivesKeyEvents() throws Exception {
        try (RedisClient client = RedisClient.create(url());
                var connection = client.connect();
                var subscriber = client.connectPubSub()) {
            var redis = connection.sync();
            redis.set("stock", "100");
            String sell =
                    redis.scriptLoad(
                            "if tonumber(redis.call('get', KEYS[1])) < 1 then return 0 end redis.call('decr', KEYS[1]) return 1");
            List<RedisFuture<Boolean>> sales =
                    Stream.generate(
                                    () ->
                                            connection
                                                    .async()
                                                    .<Boolean>evalsha(
                                                            sell,
                                                            ScriptOutputType.BOOLEAN,
                                                            "stock"))
                            .limit(300)
                            .toList();
            assertThat(sales).filteredOn(sale -> sale.toCompletableFuture().join()).hasSize(100);
            assertThat(ScanIterator.scan(redis, ScanArgs.Builder.matches("st*")).stream())
                    .containsExactly("stock");

            CompletableFuture<String> expired = new CompletableFuture<>();
            subscriber.addListener(
                    new RedisPubSubAdapter<>() {
                        @Override
                        public void message(String channel, String key) {
                            expired.complete(key);
                        }
                    });
            redis.configSet("notify-keyspace-events", "Ex");
            subscriber.sync().subscribe("__keyevent@0__:expired");
            redis.pexpire("stock", 1);
            assertThat(expired.get()).isEqualTo("stock");
        }
    }

    @Test
    void redissonLocksExcludeEachOther() {
        for (RLock lock :
                List.of(
                        redisson.getLock("plain"),
                        redisson.getFairLock("fair"),
                        redisson.getReadWriteLock("shared").writeLock(),
                        redisson.getFencedLock("fenced"))) {
            var counter = redisson.getAtomicLong("under-" + lock.getName());
            try (var threads = Executors.newFixedThreadPool(4)) {
                for (int i = 0; i < 20; i++) {
                    threads.execute(
                            () -> {
                                lock.lock();
                                counter.set(counter.get() + 1);
                                lock.unlock();
                            });
                }
            }
            assertThat(counter.get()).as(lock.getName()).isEqualTo(20);
        }
        assertThat(redisson.getFencedLock("fenced").lockAndGetToken()).isGreaterThan(20);
    }

    @Test
    void redissonSemaphoresWakeTheirWaiters() throws Exception {
        var semaphore = redisson.getSemaphore("seats");
        semaphore.trySetPermits(2);
        semaphore.acquire(2);
        var waiter = semaphore.acquireAsync();
        assertThat(semaphore.tryAcquire()).isFalse();
        semaphore.release();
        waiter.get();
        assertThat(semaphore.availablePermits()).isZero();

        var leases = redisson.getPermitExpirableSemaphore("leases");
        leases.trySetPermits(1);
        assertThat(leases.acquire(50, TimeUnit.MILLISECONDS)).isNotEqualTo(leases.acquire());
    }

    @Test
    void redissonRateLimiterGrantsItsRate() {
        var limiter = redisson.getRateLimiter("api");
        limiter.trySetRate(RateType.OVERALL, 3, Duration.ofHours(1));
        assertThat(Stream.generate(limiter::tryAcquire).limit(4))
                .containsExactly(true, true, true, false);
    }

    @Test
    void redissonBloomFilterAndMapCacheKeepTheirElements() {
        var filter = redisson.<Integer>getBloomFilter("seen");
        filter.tryInit(1_000_000, 0.01);
        List<Integer> added = IntStream.range(0, 500).boxed().toList();
        filter.add(added);
        assertThat(filter.contains(added)).isEqualTo(500);
        assertThat(filter.contains(-1)).isFalse();
        assertThat(filter.count()).isBetween(490L, 510L);

        var cache = redisson.<String, String>getMapCache("cache");
        cache.put("a", "b", 1, TimeUnit.HOURS);
        assertThat(cache.get("a")).isEqualTo("b");
    }

    @Test
    void limiterScriptOfSpringCloudGatewayGrantsItsBurst() throws IOException {
        Path libraries = ExamplePaths.gatewayPeer().resolve("lib");
        try (var jars =
                        Files.newDirectoryStream(
                                libraries, "spring-cloud-gateway-server-webflux-*.jar");
                var jar = FileSystems.newFileSystem(jars.iterator().next());
                Jedis jedis = jedis(RedisProtocol.RESP2)) {
            String script =
                    Files.readString(jar.getPath("META-INF/scripts/request_rate_limiter.lua"));
            // One token a second, a bucket of 2,000, the server's time, and 1,000 tokens a request.
            Supplier<Object> isAllowed =
                    () ->
                            ((List<?>)
                                            jedis.eval(
                                                    script,
                                                    2,
                                                    "tokens",
                                                    "timestamp",
                                                    "1",
                                                    "2000",
                                                    "",
                                                    "1000"))
                                    .getFirst();
            assertThat(Stream.generate(isAllowed).limit(3)).containsExactly(1L, 1L, 0L);
        }
    }
}
