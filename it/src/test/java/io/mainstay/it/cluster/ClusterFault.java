package io.mainstay.it.cluster;

import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.network.TestNetwork;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/// The faults injected into a three-node cluster, each with its weight out of forty.
public enum ClusterFault {
    /// One node is paused for less than a lease.
    PAUSE(7),
    /// One node is paused for longer than a lease.
    LONG_PAUSE(2),
    KILL(6),
    PLANNED_STOP(3),
    KILL_OF_ALL(1),
    /// The link between two nodes fails in one direction.
    LINK_ONE_WAY(8),
    LINK(6),
    /// One node is isolated from the others for less than a lease. Its clients still reach it.
    ALONE(5),
    /// One node is isolated for longer than a lease. Never planned, because the other nodes expire
    /// the instances that send heartbeats only to it, until the partition heals.
    LONG_ALONE(0);

    private static final int SHORT_MS = 500;
    private static final int LONGER_MS = 2_500;

    private final int weight;

    ClusterFault(int weight) {
        this.weight = weight;
    }

    /// Returns `count` faults in the proportion of their weights.
    static List<ClusterFault> plan(int count, Random random) {
        List<ClusterFault> all = new ArrayList<>();
        while (all.size() < count) {
            all.addAll(FaultRounds.shuffled(List.of(values()), fault -> fault.weight, random));
        }
        return all.subList(0, count);
    }

    /// Injects the fault, and returns when it is over and all nodes are running.
    ///
    /// @return whether the fault had an effect
    boolean inject(List<NodeProcess> nodes, TestNetwork network, Random random, Duration lease)
            throws InterruptedException {
        return inject(random.nextInt(nodes.size()), nodes, network, random, lease);
    }

    /// Injects the fault at the node with the index `one`.
    public boolean inject(
            int one, List<NodeProcess> nodes, TestNetwork network, Random random, Duration lease)
            throws InterruptedException {
        int other = (one + 1 + random.nextInt(nodes.size() - 1)) % nodes.size();
        long shortMs = SHORT_MS + random.nextInt(LONGER_MS);
        long longMs = lease.toMillis() * 3 / 2;
        NodeProcess node = nodes.get(one);
        return switch (this) {
            case PAUSE -> pause(node, shortMs);
            case LONG_PAUSE -> pause(node, longMs);
            case KILL -> {
                node.kill();
                node.restart();
                yield true;
            }
            case PLANNED_STOP -> {
                boolean inOrder = node.terminate();
                node.restart();
                yield inOrder;
            }
            case KILL_OF_ALL -> killAll(nodes);
            case LINK_ONE_WAY -> {
                network.cut(one, other);
                yield heal(network, shortMs);
            }
            case LINK -> {
                network.cut(one, other);
                network.cut(other, one);
                yield heal(network, shortMs);
            }
            case ALONE -> isolate(one, nodes.size(), network, shortMs);
            case LONG_ALONE -> isolate(one, nodes.size(), network, longMs);
        };
    }

    private static boolean pause(NodeProcess node, long ms) throws InterruptedException {
        node.process().pause();
        Thread.sleep(ms);
        node.process().resume();
        return true;
    }

    private static boolean killAll(List<NodeProcess> nodes) {
        nodes.forEach(NodeProcess::kill);
        // Start them concurrently, because no node is ready until a majority runs.
        List<CompletableFuture<Void>> starts =
                nodes.stream()
                        .map(
                                each ->
                                        CompletableFuture.runAsync(
                                                each::restart, Thread.ofPlatform()::start))
                        .toList();
        starts.forEach(CompletableFuture::join);
        return true;
    }

    public static boolean isolate(int one, int nodes, TestNetwork network, long ms)
            throws InterruptedException {
        for (int other = 0; other < nodes; other++) {
            if (other != one) {
                network.cut(one, other);
                network.cut(other, one);
            }
        }
        return heal(network, ms);
    }

    private static boolean heal(TestNetwork network, long afterMs) throws InterruptedException {
        Thread.sleep(afterMs);
        return network.heal();
    }
}
