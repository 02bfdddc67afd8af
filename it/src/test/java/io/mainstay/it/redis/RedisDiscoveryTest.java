package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisCluster;
import redis.clients.jedis.JedisSentinelPool;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Clients with Sentinel and Cluster settings find three nodes, and follow a failover.
@Timeout(280)
@LongTest
class RedisDiscoveryTest {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(3);
    private static final String HOST = "127.0.0.1";

    /// By client: increments a key.
    private final Map<String, ToLongFunction<String>> clients = new LinkedHashMap<>();

    private final List<RLock> locks = new ArrayList<>();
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

    @Test
    void clientsFollowTheMasterAndKeepTheirLocks(@TempDir Path home) throws Exception {
        var cluster = closeLater(TestCluster.processes(home, 3));
        List<NodeProcess> nodes = cluster.nodes();
        RawRedisSocket first = closeLater(new RawRedisSocket(nodes.getFirst().redisPort()));
        Conditions.await(
                "replicas", DEADLINE, () -> first.call("SET a b", "WAIT 1 0").equals("+OK | :1"));
        cluster.awaitBalanced();
        connectJedis(nodes);
        connectLettuce(nodes);
        connectRedisson(nodes);
        clients.forEach(
                (name, increment) -> assertThat(increment.applyAsLong(name)).as(name).isOne());
        locks.forEach(lock -> lock.lock(1, TimeUnit.HOURS));

        String address = first.call("SENTINEL GET-MASTER-ADDR-BY-NAME shop");
        NodeProcess master =
                nodes.stream()
                        .filter(node -> address.endsWith(" " + node.redisPort()))
                        .findFirst()
                        .orElseThrow();
        List<NodeProcess> others = nodes.stream().filter(node -> node != master).toList();
        RawRedisSocket sentinel = closeLater(new RawRedisSocket(others.getFirst().sentinelPort()));
        sentinel.call("SUBSCRIBE +switch-master");
        master.kill();

        assertThat(sentinel.read())
                .contains("+switch-master mymaster " + HOST + " " + master.redisPort());
        clients.forEach(
                (name, increment) ->
                        assertThat(
                                        Conditions.awaitValue(
                                                name, DEADLINE, () -> increment.applyAsLong(name)))
                                .as(name)
                                .isGreaterThan(1));
        assertThat(locks).allMatch(RLock::isHeldByCurrentThread);

        // A node without a majority sends its clients elsewhere.
        RawRedisSocket stranded = closeLater(new RawRedisSocket(others.getFirst().redisPort()));
        stranded.call("SUBSCRIBE news");
        others.getLast().kill();
        assertThat(stranded.read()).isEqualTo(RawRedisSocket.CLOSED);
        Conditions.await(
                "no master",
                DEADLINE,
                () ->
                        closeLater(new RawRedisSocket(others.getFirst().sentinelPort()))
                                .call("SENTINEL MASTERS")
                                .startsWith("-NOQUORUM"));
    }

    @Test
    void gracefulRestartAppliesNoCommandTwice(@TempDir Path home) throws Exception {
        NodeProcess node = closeLater(NodeProcess.start(home));
        // A command outlasts the restart, and up to 30 s of the client's backoff.
        var address = new RedisURI(HOST, node.redisPort(), Duration.ofMinutes(5));
        var redis = closeLater(RedisClient.create(address)).connect();
        redis.sync().set("n", "0");
        var restart =
                CompletableFuture.runAsync(
                        () -> {
                            node.terminate();
                            node.restart();
                        });
        long acknowledged = 0;
        while (!restart.isDone()) {
            for (var reply : Stream.generate(() -> redis.async().incr("n")).limit(500).toList()) {
                reply.get();
                acknowledged++;
            }
        }
        restart.get();
        assertThat(redis.sync().get("n")).isEqualTo(Long.toString(acknowledged));
    }

    private void connectJedis(List<NodeProcess> nodes) {
        var pool =
                closeLater(
                        new JedisSentinelPool(
                                "shop",
                                nodes.stream()
                                        .map(node -> HOST + ":" + node.sentinelPort())
                                        .collect(Collectors.toSet())));
        clients.put(
                "Jedis with Sentinel",
                key -> {
                    try (Jedis jedis = pool.getResource()) {
                        return jedis.incr(key);
                    }
                });
        clients.put(
                "Jedis with Cluster",
                closeLater(new JedisCluster(new HostAndPort(HOST, nodes.getFirst().redisPort())))
                        ::incr);
    }

    private void connectLettuce(List<NodeProcess> nodes) {
        RedisURI.Builder sentinels =
                RedisURI.builder().withSentinelMasterId("shop").withTimeout(COMMAND_TIMEOUT);
        nodes.forEach(node -> sentinels.withSentinel(HOST, node.sentinelPort()));
        clients.put(
                "Lettuce with Sentinel",
                closeLater(RedisClient.create(sentinels.build())).connect().sync()::incr);
        var cluster =
                closeLater(
                        RedisClusterClient.create(
                                new RedisURI(HOST, nodes.getFirst().redisPort(), COMMAND_TIMEOUT)));
        cluster.setOptions(
                ClusterClientOptions.builder()
                        .topologyRefreshOptions(
                                ClusterTopologyRefreshOptions.builder()
                                        .enablePeriodicRefresh(Duration.ofSeconds(1))
                                        .build())
                        .build());
        clients.put("Lettuce with Cluster", cluster.connect().sync()::incr);
    }

    private void connectRedisson(List<NodeProcess> nodes) {
        Config sentinel = new Config();
        sentinel.useSentinelServers()
                .setMasterName("shop")
                .addSentinelAddress("redis://" + HOST + ":" + nodes.getFirst().sentinelPort());
        Config cluster = new Config();
        cluster.useClusterServers()
                .addNodeAddress("redis://" + HOST + ":" + nodes.getFirst().redisPort());
        Map.of("Redisson with Sentinel", sentinel, "Redisson with Cluster", cluster)
                .forEach(
                        (name, config) -> {
                            RedissonClient redisson = Redisson.create(config.setNettyThreads(2));
                            resources.push(redisson::shutdown);
                            clients.put(name, key -> redisson.getAtomicLong(key).incrementAndGet());
                            locks.add(redisson.getLock("lock of " + name));
                        });
    }
}
