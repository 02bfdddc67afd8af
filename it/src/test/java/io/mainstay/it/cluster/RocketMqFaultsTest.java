package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.rocketmq.RocketMqClientVersion;
import io.mainstay.it.rocketmq.VerifiedLoad;
import io.mainstay.it.rocketmq.stock.FaultLoad;
import io.mainstay.testkit.NodeProcess;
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

/// Kills and isolates each of three nodes, and then kills all, under RocketMQ's clients 4.9 and 5.
/// `-Dfaults=N` adds random faults.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class RocketMqFaultsTest {
    private static final Duration LONG_FAULT = Duration.ofSeconds(4);

    @Test
    void messagesSurviveKillsAndPartitions(@TempDir Path directory) throws Exception {
        try (TestNetwork network = new ProxiedNetwork(3, directory);
                ThreeNodeCluster cluster =
                        new ThreeNodeCluster(
                                directory,
                                network.hosts(),
                                "rocketmq.transaction-timeout-ms=2000",
                                "rocketmq.transaction-check-interval-ms=2000");
                VerifiedLoad old = load(RocketMqClientVersion.V4, cluster);
                VerifiedLoad current = load(RocketMqClientVersion.V5, cluster)) {
            List<VerifiedLoad> loads = List.of(old, current);
            old.begin();
            current.begin();
            loads.forEach(VerifiedLoad::awaitProgress);
            for (int i = 0; i < 3; i++) {
                cluster.nodes().get(i).kill();
                loads.forEach(VerifiedLoad::awaitProgress);
                cluster.nodes().get(i).restart();
                cluster.awaitHealth();
                assertThat(ClusterFault.isolate((i + 1) % 3, 3, network, LONG_FAULT.toMillis()))
                        .isTrue();
                loads.forEach(VerifiedLoad::awaitProgress);
            }
            Random random = new Random();
            List<ClusterFault> faults =
                    new ArrayList<>(List.of(ClusterFault.LONG_PAUSE, ClusterFault.KILL_OF_ALL));
            faults.addAll(ClusterFault.plan(Integer.getInteger("faults", 0), random));
            for (ClusterFault fault : faults) {
                fault.inject(cluster.nodes(), network, random, LONG_FAULT);
                loads.forEach(VerifiedLoad::awaitProgress);
            }
            old.verify();
            current.verify();
        }
    }

    private static VerifiedLoad load(RocketMqClientVersion version, ThreeNodeCluster cluster)
            throws ReflectiveOperationException {
        String nameServers =
                String.join(
                        ";", cluster.nodes().stream().map(NodeProcess::rocketMqAddress).toList());
        return (VerifiedLoad) version.create(FaultLoad.class, nameServers, "faults-" + version);
    }
}
