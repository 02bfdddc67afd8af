package io.mainstay.it.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.RestoreParams;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Three nodes look like one server.
@LongTest
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RedisOneServerTest {
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    @AutoClose private static TestCluster<NodeProcess> cluster;

    private final List<RawRedisSocket> sockets = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        cluster = TestCluster.processes(home, 3);
    }

    @BeforeEach
    void flush() throws IOException {
        RawRedisSocket client = connect(1);
        Conditions.await("the keyspace", DEADLINE, () -> client.call("FLUSHALL").equals("+OK"));
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RawRedisSocket socket : sockets) {
            socket.close();
        }
    }

    private RawRedisSocket connect(int node) throws IOException {
        sockets.add(new RawRedisSocket(cluster.node(node).redisPort()));
        return sockets.getLast();
    }

    private RawRedisSocket block(int node, String command) throws IOException {
        RawRedisSocket client = connect(node);
        RawRedisSocket observer = connect(1 + node % 3);
        String id = client.call("CLIENT ID").substring(1);
        client.send(command);
        Conditions.await(
                "a blocked client",
                DEADLINE,
                () -> observer.call("CLIENT LIST ID " + id).contains("flags=b"));
        return client;
    }

    @Test
    void subscribersOfAllNodesAreCounted() throws IOException {
        RawRedisSocket leaving = connect(2);
        leaving.call("SUBSCRIBE news");
        connect(3).call("SUBSCRIBE news");
        connect(3).call("PSUBSCRIBE new*");
        RawRedisSocket client = connect(1);
        assertThat(client.call("PUBSUB NUMSUB news", "PUBSUB NUMPAT", "PUBSUB CHANNELS n*"))
                .isEqualTo("*2 news :2 | :1 | *1 news");
        leaving.call("UNSUBSCRIBE");
        assertThat(client.call("PUBLISH news m")).isEqualTo(":2");
    }

    @Test
    void blockedClientsAreServedInOrderAndNotOvertaken() throws IOException {
        RawRedisSocket first = block(3, "BLPOP jobs 0");
        RawRedisSocket second = block(2, "BLPOP jobs 0");
        assertThat(connect(1).call("RPUSH jobs a b c", "LPOP jobs")).isEqualTo(":3 | c");
        assertThat(first.read() + " " + second.read()).isEqualTo("*2 jobs a *2 jobs b");
    }

    @Test
    void blockedConsumersOfAGroupAreServedInOrderAndNotOvertaken() throws IOException {
        RawRedisSocket writer = connect(1);
        writer.call("XGROUP CREATE s g 0 MKSTREAM");
        String read = "XREADGROUP GROUP g c BLOCK 0 COUNT 1 STREAMS s >";
        block(2, read);
        writer.call("CLIENT KILL SKIPME yes");
        List<RawRedisSocket> consumers = List.of(block(3, read), block(1, read), block(2, read));
        for (int i = 1; i <= 3; i++) {
            assertThat(writer.call("XADD s " + i + " f v", "XREADGROUP GROUP g late STREAMS s >"))
                    .isEqualTo(i + "-0 | *-1");
            assertThat(consumers.get(i - 1).read()).contains(i + "-0");
        }
    }

    @Test
    void clientThatClosesBehindItsRequestTakesNothing() throws IOException {
        RawRedisSocket writer = connect(1);
        writer.call("XGROUP CREATE s g 0 MKSTREAM");
        for (int i = 1; i <= 15; i++) {
            for (String command :
                    List.of("BLPOP jobs 0", "XREADGROUP GROUP g gone BLOCK 0 STREAMS s >")) {
                try (RawRedisSocket gone = connect(1 + i % 3)) {
                    gone.send(command);
                }
            }
            writer.call("RPUSH jobs " + i, "XADD s " + i + " f v");
            assertThat(writer.call("BLPOP jobs 0", "XREADGROUP GROUP g c BLOCK 0 STREAMS s >"))
                    .startsWith("*2 jobs " + i + " |")
                    .contains(i + "-0");
        }
    }

    @Test
    void connectionsOfOtherNodesAreMonitoredInvalidatedAndKilled() throws IOException {
        RawRedisSocket monitor = connect(1);
        RawRedisSocket cache = connect(2);
        RawRedisSocket writer = connect(3);
        cache.call("HELLO 3", "CLIENT TRACKING ON", "GET k");
        String id = cache.call("CLIENT ID").substring(1);
        assertThat(monitor.call("MONITOR")).isEqualTo("+OK");
        writer.call("SET k \"a\\n\"", "AUTH secret");
        assertThat(monitor.read()).endsWith("] \"SET\" \"k\" \"a\\n\"");
        assertThat(monitor.read()).contains("AUTH").doesNotContain("secret");
        assertThat(cache.read()).isEqualTo(">2 invalidate *1 k");
        assertThat(writer.call("CLIENT KILL ID " + id)).isEqualTo(":1");
        assertThat(cache.read()).isEqualTo(RawRedisSocket.CLOSED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"allkeys-lru", "allkeys-lfu"})
    void readsAtAnotherNodeProtectKeysFromEviction(String policy) throws IOException {
        RawRedisSocket writer = connect(1);
        RawRedisSocket reader = connect(2);
        String hot =
                IntStream.rangeClosed(1, 20).mapToObj(i -> " k" + i).collect(Collectors.joining());
        try {
            writer.call(
                    "CONFIG SET maxmemory-policy allkeys-lfu",
                    "EVAL \"for i = 1, 2000 do redis.call('SET', 'k' .. i, string.rep('v', 1000)) end\" 0");
            Conditions.await(
                    "the sampled reads",
                    DEADLINE,
                    () ->
                            reader.call("MGET" + hot.repeat(20)).startsWith("*")
                                    && Integer.parseInt(writer.call("OBJECT FREQ k20").substring(1))
                                            > 7);
            writer.call(
                    "CONFIG SET maxmemory-policy " + policy,
                    "CONFIG SET maxmemory 500kb",
                    "SET k v");
            assertThat(writer.call("EXISTS" + hot, "DBSIZE")).matches(":20 \\| :4\\d\\d");
        } finally {
            writer.call("CONFIG SET maxmemory 0", "CONFIG SET maxmemory-policy noeviction");
        }
    }

    @Test
    void idleTimeCountsTheReadsOfAllNodes() throws IOException {
        try (Jedis client = new Jedis("127.0.0.1", cluster.node(1).redisPort(), 60_000)) {
            client.set("k", "v");
            client.restore(
                    "old", 0, client.dump("k"), RestoreParams.restoreParams().idleTime(9_000));
            connect(2).call("CLIENT NO-TOUCH ON", "GET old");
            assertThat(client.objectIdletime("old")).isGreaterThanOrEqualTo(8_000);
            connect(2).call("GET old");
            assertThat(client.objectIdletime("old")).isLessThan(8_000);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void plannedStopWithdrawsTheBlockedPopsOfItsClients() throws IOException {
        block(3, "BRPOP jobs 0");

        assertThat(cluster.node(3).terminate()).isTrue();

        assertThat(connect(1).call("LPUSH jobs a", "RPOP jobs")).isEqualTo(":1 | a");
        cluster.node(3).restart();
        cluster.awaitBalanced();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void masterChangesOnlyWhenItFailsAndItsClientsTakeNoJobs() throws IOException {
        int master = masters(0).getFirst();
        cluster.awaitBalanced();
        assertThat(masters(0)).containsExactly(master);
        int survivor = 1 + master % 3;
        RawRedisSocket client = connect(survivor);
        assertThat(client.call("ROLE"))
                .startsWith("*5 slave 127.0.0.1 :" + cluster.node(master).redisPort());
        connect(master).call("SUBSCRIBE last");
        block(master, "BRPOP jobs 0");
        RawRedisSocket worker = block(survivor, "BRPOP jobs 0");

        cluster.node(master).kill();

        assertThat(client.call("LPUSH jobs a")).isEqualTo(":1");
        assertThat(worker.read()).isEqualTo("*2 jobs a");
        assertThat(client.call("PUBLISH last m")).isEqualTo(":0");
        int next = Conditions.awaitValue("a master", DEADLINE, () -> masters(master).getFirst());
        cluster.node(master).restart();
        cluster.awaitBalanced();
        assertThat(masters(0)).containsExactly(next);
    }

    private List<Integer> masters(int skipped) throws IOException {
        List<Integer> masters = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            if (node != skipped && connect(node).call("INFO replication").contains("role:master")) {
                masters.add(node);
            }
        }
        return masters;
    }
}
