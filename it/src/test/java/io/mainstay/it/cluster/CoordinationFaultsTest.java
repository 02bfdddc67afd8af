package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.zookeeper.ZooKeeperClients;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.platform.sim.TestScale;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Runs ZooKeeper and lock clients on three nodes that are killed, stopped and paused, starting
/// with the leader of the znode tree.
///
/// No session may expire and no watch may be lost. A read after `sync` must see every version that
/// any client saw before, and fencing tokens must only increase. Finally two nodes are killed, and
/// read-only clients read from the third.
@ExtendWith(ClusterPermit.class)
@LongTest
@Tag("zookeeper")
class CoordinationFaultsTest {

    private static final boolean LONG = Boolean.getBoolean("mainstay.long");
    private static final int FAULTS = Integer.getInteger("faults", TestScale.of(1, 9, 100));
    private static final int LOCK_HANDOVERS = LONG ? 500 : 100;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /// Finds the leader of the first service raft group, which hosts the tree.
    private static final Pattern LEADER =
            Pattern.compile("\"name\":\"services 1\",\"leader\":(\\d+)");

    @TempDir Path directory;

    private enum Fault {
        KILL,
        PAUSE,
        PLANNED_STOP
    }

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void sessionsWatchesAndLocksSurviveFaults() throws Exception {
        long seed = Long.getLong("mainstay.seed", System.nanoTime());
        Random random = new Random(seed);
        FencedStore store = new FencedStore();
        ZnodeRegisterClient.SharedState shared = new ZnodeRegisterClient.SharedState();
        List<ZnodeRegisterClient> clients = new ArrayList<>();
        List<LockingClient> lockers = new ArrayList<>();
        try (TestCluster<NodeProcess> cluster = TestCluster.threeVoters(directory)) {
            for (int i = 0; i < cluster.nodes().size(); i++) {
                clients.add(new ZnodeRegisterClient(addresses(cluster, i), "client" + i, shared));
                lockers.add(new LockingClient(adminUrls(cluster, i), store));
            }
            Set<Integer> ports =
                    cluster.nodes().stream()
                            .map(NodeProcess::zooKeeperPort)
                            .collect(Collectors.toSet());
            Conditions.await(
                    "the nodes as servers",
                    TIMEOUT,
                    () -> clients.getFirst().serverPorts().equals(ports));
            Conditions.await(
                    "two synced followers in mntr",
                    TIMEOUT,
                    () -> {
                        var metrics =
                                ZooKeeperClients.mntr(
                                        cluster.nodes().get(leader(cluster)).zooKeeperPort());
                        return "3".equals(metrics.get("zk_quorum_size"))
                                && "2".equals(metrics.get("zk_synced_followers"));
                    });
            for (int fault = 0; fault < FAULTS; fault++) {
                Fault kind = Fault.values()[fault % Fault.values().length];
                // The first faults hit the leader, and later ones a random node.
                int victim = fault < 2 ? leader(cluster) : random.nextInt(3);
                inject(kind, cluster.nodes().get(victim), random);
                awaitAllWatch(clients);
                assertThat(shared.violations).as("after %s of seed %d", kind, seed).isEmpty();
                assertThat(store.violations()).as("after %s of seed %d", kind, seed).isEmpty();
                assertThat(clients.getFirst().rootChildren())
                        .contains("client0", "client1", "client2");
            }
            Conditions.await(
                    "hand-overs of the lock", TIMEOUT, () -> store.handovers() >= LOCK_HANDOVERS);
            assertThat(store.violations()).isEmpty();
            assertThat(shared.expired).hasValue(0);
            clients.removeLast().close();
            assertThat(clients.getFirst().rootChildren())
                    .contains("client0", "client1")
                    .doesNotContain("client2");
            // Stop all writes, because the last node must have the complete state.
            while (!lockers.isEmpty()) {
                lockers.removeLast().close();
            }
            while (!clients.isEmpty()) {
                clients.removeLast().close();
            }
            ReadOnlyModeScenario.run(cluster.nodes());
        } finally {
            for (LockingClient locker : lockers) {
                locker.close();
            }
            for (ZnodeRegisterClient client : clients) {
                client.close();
            }
        }
        System.out.printf(
                "CoordinationFaultsTest: %d faults, %d hand-overs, %d old tokens refused, %d operations on the register (seed %d)%n",
                FAULTS, store.handovers(), store.rejected(), shared.operations.get(), seed);
    }

    private static String addresses(TestCluster<NodeProcess> cluster, int first) {
        List<String> all = new ArrayList<>();
        cluster.nodes().forEach(node -> all.add("127.0.0.1:" + node.zooKeeperPort()));
        Collections.rotate(all, first);
        return String.join(",", all);
    }

    private static List<URI> adminUrls(TestCluster<NodeProcess> cluster, int first) {
        List<URI> all = new ArrayList<>();
        cluster.nodes().forEach(node -> all.add(URI.create(node.httpUrl())));
        Collections.rotate(all, first);
        return all;
    }

    private static int leader(TestCluster<NodeProcess> cluster) {
        return Conditions.awaitValue(
                "a leader of the tree",
                TIMEOUT,
                () -> {
                    for (NodeProcess node : cluster.nodes()) {
                        try {
                            Matcher leader =
                                    LEADER.matcher(
                                            TestHttp.get(node.httpUrl() + "/api/v1/cluster")
                                                    .body());
                            if (leader.find() && Integer.parseInt(leader.group(1)) > 0) {
                                return Integer.parseInt(leader.group(1)) - 1;
                            }
                        } catch (IOException away) {
                            // Try the next node.
                        }
                    }
                    return null;
                });
    }

    private static void inject(Fault kind, NodeProcess node, Random random)
            throws InterruptedException {
        switch (kind) {
            case KILL -> {
                node.kill();
                node.restart();
            }
            case PAUSE -> {
                node.process().pause();
                Thread.sleep(2_000 + random.nextInt(2_000));
                node.process().resume();
            }
            case PLANNED_STOP -> {
                node.terminate();
                node.restart();
            }
        }
    }

    private static void awaitAllWatch(List<ZnodeRegisterClient> clients) {
        int version = clients.getFirst().change();
        for (ZnodeRegisterClient client : clients) {
            Conditions.await("what a watch tells", TIMEOUT, () -> client.watched >= version);
        }
    }
}
