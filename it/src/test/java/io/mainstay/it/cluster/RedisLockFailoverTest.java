package io.mainstay.it.cluster;

import static io.mainstay.it.cluster.RedisProbe.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.ValkeyServer;
import io.mainstay.testkit.network.ProxiedNetwork;
import io.mainstay.testkit.network.TestNetwork;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.HostAndPort;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/// Alice asks the primary for a lock just after it has lost its replicas. The primary dies, and Bob
/// asks its successor for the same lock.
@LongTest
@Tag("redis")
class RedisLockFailoverTest {
    @TempDir Path directory;

    /// Returns the clients that were granted the lock.
    ///
    /// @param failOver kills the primary, and returns an address that takes writes
    private static List<String> holders(
            HostAndPort primary, Runnable isolate, Callable<HostAndPort> failOver)
            throws Exception {
        isolate.run();
        Object alice = call(primary, "SET lock alice NX EX 3600");
        Object bob = call(failOver.call(), "SET lock bob NX EX 3600");
        System.out.printf("alice: %s; bob: %s%n", alice, bob);
        return Stream.of("alice", "bob")
                .filter(name -> "OK".equals(name.equals("alice") ? alice : bob))
                .toList();
    }

    @Test
    void mainstayGrantsTheLockOnce() throws Exception {
        try (TestNetwork network = new ProxiedNetwork(3, directory);
                TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(directory, network.hosts())) {
            List<NodeProcess> nodes = cluster.nodes();
            assertThat(call(nodes.getFirst(), "SET earlier alice NX")).isEqualTo("OK");
            cluster.awaitHealth();
            Object status =
                    CliJson.parse(
                            TestHttp.get(nodes.getFirst().httpUrl() + "/api/v1/cluster").body());
            int leader =
                    (int) TestCluster.number(TestCluster.group(status, "keyspace"), "leader") - 1;
            NodeProcess survivor = nodes.get((leader + 1) % 3);
            Runnable isolate =
                    () -> {
                        for (int other : List.of((leader + 1) % 3, (leader + 2) % 3)) {
                            network.cut(leader, other);
                            network.cut(other, leader);
                        }
                    };
            Callable<HostAndPort> failOver =
                    () -> {
                        nodes.get(leader).kill();
                        return RedisProbe.addressOf(survivor);
                    };
            assertThat(holders(RedisProbe.addressOf(nodes.get(leader)), isolate, failOver))
                    .containsExactly("bob");
            assertThat(call(survivor, "SET earlier bob NX")).isNull();
        }
    }

    @Test
    void valkeyWithSentinelGrantsItTwice() throws Exception {
        String durable = "--appendonly yes --appendfsync always --repl-diskless-sync-delay 0";
        try (ValkeyServer primary = start("primary", durable);
                ValkeyServer _ =
                        start("one", durable + " --replicaof 127.0.0.1 " + primary.port());
                ValkeyServer _ =
                        start("two", durable + " --replicaof 127.0.0.1 " + primary.port());
                ValkeyServer sentinelServer = start("sentinel", "--sentinel")) {
            HostAndPort first = new HostAndPort("127.0.0.1", primary.port());
            HostAndPort sentinel = new HostAndPort("127.0.0.1", sentinelServer.port());
            Conditions.await(
                    "two replicas", Workload.DEADLINE, () -> call(first, "WAIT 2 100").equals(2L));
            call(sentinel, "SENTINEL MONITOR main 127.0.0.1 " + primary.port() + " 1");
            call(sentinel, "SENTINEL SET main down-after-milliseconds 1000");
            Conditions.await(
                    "the sentinel knows them",
                    Workload.DEADLINE,
                    () -> ((List<?>) call(sentinel, "SENTINEL REPLICAS main")).size() == 2);
            Runnable isolate =
                    () -> {
                        assertThat(call(first, "ACL SETUSER default -psync -sync")).isEqualTo("OK");
                        assertThat(call(first, "CLIENT KILL TYPE replica")).isEqualTo(2L);
                    };
            Callable<HostAndPort> failOver =
                    () -> {
                        primary.close();
                        Conditions.await(
                                "a new primary",
                                Workload.DEADLINE,
                                () -> !primaryOf(sentinel).equals(first));
                        return primaryOf(sentinel);
                    };
            assertThat(holders(first, isolate, failOver)).containsExactly("alice", "bob");
        }
    }

    private ValkeyServer start(String name, String options) throws IOException {
        return new ValkeyServer(directory.resolve(name), options.split(" "));
    }

    private static HostAndPort primaryOf(HostAndPort sentinel) {
        List<?> address = (List<?>) call(sentinel, "SENTINEL GET-MASTER-ADDR-BY-NAME main");
        return HostAndPort.from(address.getFirst() + ":" + address.getLast());
    }
}
