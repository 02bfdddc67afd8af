package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.network.ProxiedNetwork;
import io.mainstay.testkit.network.TestNetwork;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Tests that an isolated node keeps serving the clients that can reach only it, and that none of
/// their state is lost when the partition heals.
class IsolatedNodeTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int LEASE_SECONDS = 10;

    @TempDir Path directory;

    private static void await(NodeProcess node, boolean shown, String... ids) {
        Conditions.await(
                node.address() + (shown ? " shows " : " has given up ") + List.of(ids),
                TIMEOUT,
                () ->
                        List.of(ids).stream()
                                .allMatch(
                                        id -> {
                                            try {
                                                return RegistryPoller.fetchIds(node).contains(id)
                                                        == shown;
                                            } catch (java.io.IOException away) {
                                                return false;
                                            } catch (InterruptedException end) {
                                                throw new AssertionError(end);
                                            }
                                        }));
    }

    /// Takes over a minute, because leases must expire during the partition.
    @Test
    @LongTest
    void instancesOnAnIsolatedNodeSurviveThePartition() throws Exception {
        try (TestNetwork network = new ProxiedNetwork(3, directory);
                TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(
                                directory, network.hosts(), "registry.cut-off-ms=1000")) {
            List<NodeProcess> nodes = cluster.nodes();
            NodeProcess alone = nodes.getLast();
            try (HeartbeatingClient old =
                    new HeartbeatingClient("OLD", "old", LEASE_SECONDS, List.of(alone), 0)) {
                for (NodeProcess node : nodes) {
                    await(node, true, "old");
                }
                for (int other = 0; other < 2; other++) {
                    network.cut(2, other);
                    network.cut(other, 2);
                }
                await(nodes.getFirst(), false, "old");
                // A heartbeat within a second of a removal may have been in flight, and does not
                // keep the instance.
                int atEviction = old.acknowledged();
                Conditions.await(
                        "more heartbeats", TIMEOUT, () -> old.acknowledged() > atEviction + 4);
                try (HeartbeatingClient newcomer =
                        new HeartbeatingClient("NEW", "new", LEASE_SECONDS, List.of(alone), 0)) {
                    await(alone, true, "old", "new");
                    assertThat(RegistryPoller.fetchIds(nodes.getFirst()))
                            .doesNotContain("old", "new");
                    network.heal();
                    for (NodeProcess node : nodes) {
                        await(node, true, "old", "new");
                    }
                    assertThat(old.violations()).as(alone.process().log()).isEmpty();
                    assertThat(newcomer.violations()).as(alone.process().log()).isEmpty();
                }
            }
        }
    }
}
