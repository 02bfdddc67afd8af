package io.mainstay.bench.redis;

import io.mainstay.bench.registry.MainstayBenchCluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Measures the time from `kill -9` of the keys' leader until another node acknowledges a `SET`.
final class WriteFailoverScenario {
    private static final int NODES = 3;

    /// Writes before each kill. They load the code of a restarted node.
    private static final int WARM_UP_WRITES = 1_000;

    private WriteFailoverScenario() {}

    static void run(MainstayBenchCluster cluster, int kills)
            throws IOException, InterruptedException {
        List<Long> delaysMs = new ArrayList<>();
        for (int kill = 0; kill < kills; kill++) {
            for (int node = 0; node < NODES; node++) {
                warmUp(cluster.port(node, "redis"));
            }
            int leader = WaitingClientScenario.keyspaceLeader(cluster);
            int follower = (leader + 1 + kill % 2) % NODES;
            try (InlineRedisClient client =
                    new InlineRedisClient(cluster.port(follower, "redis"))) {
                client.call("SET key before");
                long killedAtNanos = System.nanoTime();
                cluster.kill(leader);
                client.call("SET key after");
                delaysMs.add((System.nanoTime() - killedAtNanos) / 1_000_000);
            }
            cluster.restart(leader);
            cluster.awaitFaultTolerant();
        }
        delaysMs.sort(null);
        System.out.printf("leader killed: ms until the next SET is acknowledged: %s%n", delaysMs);
    }

    private static void warmUp(int port) throws IOException {
        try (InlineRedisClient client = new InlineRedisClient(port)) {
            for (int i = 0; i < WARM_UP_WRITES; i++) {
                client.call("SET key value");
            }
        }
    }
}
