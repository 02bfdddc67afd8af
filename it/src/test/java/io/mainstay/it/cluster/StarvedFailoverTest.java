package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.network.ProxiedNetwork;
import io.mainstay.testkit.network.TestNetwork;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Kills or isolates a leader while busy loops use most of the CPU. Nothing may be lost, and the
/// longest pause in confirms is printed. `-Dhogs=N` sets the number of loops per core.
@LongTest
@ExtendWith(ClusterPermit.class)
@Tag("cluster-starved")
class StarvedFailoverTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int HOGS_PER_CORE = Integer.getInteger("hogs", 4);
    private static final int ROUNDS = Integer.getInteger("rounds", 1);
    private static final int QUEUES = 12;

    @TempDir Path directory;

    private final List<Thread> hogs = new ArrayList<>();
    private final List<CheckedQueue> queues = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        stopHogs();
        for (CheckedQueue queue : queues) {
            queue.close();
        }
    }

    @Test
    void confirmsResumeAfterAKillAndAPartition() throws Exception {
        try (TestNetwork network = new ProxiedNetwork(3, directory);
                TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(directory, network.hosts())) {
            List<NodeProcess> nodes = cluster.nodes();
            NodeProcess victim = nodes.getFirst();
            for (int i = 0; i < QUEUES; i++) {
                queues.add(
                        new CheckedQueue(
                                "q-" + i,
                                nodes.get(1 + i % 2).amqpPort(),
                                nodes.get(2 - i % 2).amqpPort(),
                                20));
            }
            for (int round = 0; round < ROUNDS; round++) {
                awaitLeading(cluster, victim);
                victim.kill();
                awaitRecovery("kill");
                victim.restart();

                awaitLeading(cluster, victim);
                for (int other = 1; other < nodes.size(); other++) {
                    network.cut(0, other);
                    network.cut(other, 0);
                }
                awaitRecovery("partition");
                network.heal();
            }
            for (CheckedQueue queue : queues) {
                queue.stopAndDrain();
                assertThat(queue.violations).as(queue.name).isEmpty();
            }
        }
    }

    /// Starts the load once the node leads a queue.
    private void awaitLeading(TestCluster<NodeProcess> cluster, NodeProcess node) {
        cluster.awaitHealth();
        Conditions.await(
                "a queue that the first node leads",
                TIMEOUT,
                () -> queues.stream().anyMatch(queue -> cluster.queueLeader(queue.name) == node));
        for (int i = 0; i < HOGS_PER_CORE * Runtime.getRuntime().availableProcessors(); i++) {
            hogs.add(Thread.ofPlatform().daemon().start(StarvedFailoverTest::spin));
        }
        // The overload comes first, as it does in production.
        awaitConfirms(200);
        queues.forEach(CheckedQueue::longestPause);
    }

    private void awaitConfirms(int count) {
        List<Long> before = queues.stream().map(queue -> queue.confirmed.get()).toList();
        for (int i = 0; i < QUEUES; i++) {
            CheckedQueue queue = queues.get(i);
            long enough = before.get(i) + count;
            Conditions.await(
                    "confirms of " + queue.name, TIMEOUT, () -> queue.confirmed.get() > enough);
        }
    }

    private void awaitRecovery(String fault) {
        awaitConfirms(100);
        long longest =
                queues.stream()
                        .mapToLong(queue -> queue.longestPause().toMillis())
                        .max()
                        .orElseThrow();
        System.out.printf("StarvedFailoverTest: %s, longest pause %d ms%n", fault, longest);
        stopHogs();
    }

    private static void spin() {
        while (!Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
        }
    }

    private void stopHogs() {
        hogs.forEach(Thread::interrupt);
        hogs.clear();
    }
}
