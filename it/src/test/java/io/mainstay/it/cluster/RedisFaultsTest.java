package io.mainstay.it.cluster;

import io.mainstay.testkit.network.ProxiedNetwork;
import io.mainstay.testkit.network.TestNetwork;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Checks the history of Redis clients on three nodes under kills, pauses and partitions.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class RedisFaultsTest {
    private static final int FAULTS = Integer.getInteger("faults", 40);

    /// A long fault lasts half as long again, and so outlasts the timeout of commands.
    private static final Duration LONG_FAULT = Duration.ofSeconds(8);

    @TempDir Path directory;

    @Test
    void historyIsStrictlySerializable() throws Exception {
        Random random = new Random();
        try (TestNetwork network = new ProxiedNetwork(3, directory);
                ThreeNodeCluster cluster = new ThreeNodeCluster(directory, network.hosts());
                RedisWorkload load = new RedisWorkload(cluster.nodes(), 3)) {
            List<ClusterFault> faults = new ArrayList<>(ClusterFault.plan(FAULTS, random));
            faults.add(ClusterFault.LONG_ALONE);
            load.awaitProgress();
            for (ClusterFault fault : faults) {
                fault.inject(cluster.nodes(), network, random, LONG_FAULT);
                load.awaitProgress();
            }
            System.out.printf("Redis under %s: %s%n", faults, load.stopAndVerify());
        }
    }
}
