package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.network.TestNetwork;
import io.mainstay.testkit.network.ProxiedNetwork;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A node that reaches no other goes on for the clients that reach it only, and nothing of that is lost when it is back.
class CutOffTest {

    private static final Duration LONG = Duration.ofSeconds(120);
    private static final int LEASE_SECONDS = 10;

    @TempDir Path folder;

    private static void await(NodeProcess node, boolean shown, String... ids) {
        Conditions.await(
                node.address() + (shown ? " shows " : " has given up ") + List.of(ids),
                LONG,
                () ->
                        List.of(ids).stream()
                                .allMatch(
                                        id -> {
                                            try {
                                                return WatchedNode.shown(node).contains(id)
                                                        == shown;
                                            } catch (java.io.IOException away) {
                                                return false;
                                            } catch (InterruptedException end) {
                                                throw new AssertionError(end);
                                            }
                                        }));
    }

    /// Leases have to end meanwhile: over a minute.
    @Test
    @EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
    void whoLivesOnANodeThatIsCutOffIsThereAfterwards() throws Exception {
        try (TestNetwork network = new ProxiedNetwork(3, folder);
                ThreeNodes cluster =
                        new ThreeNodes(folder, network.hosts(), "registry.cut-off-ms=1000")) {
            List<NodeProcess> nodes = cluster.nodes();
            NodeProcess alone = nodes.getLast();
            try (BeatingClient old =
                    new BeatingClient("OLD", "old", LEASE_SECONDS, List.of(alone), 0)) {
                for (NodeProcess node : nodes) {
                    await(node, true, "old");
                }
                for (int other = 0; other < 2; other++) {
                    network.cut(2, other);
                    network.cut(other, 2);
                }
                await(nodes.getFirst(), false, "old");
                try (BeatingClient newcomer =
                        new BeatingClient("NEW", "new", LEASE_SECONDS, List.of(alone), 0)) {
                    await(alone, true, "old", "new");
                    assertThat(WatchedNode.shown(nodes.getFirst())).doesNotContain("old", "new");
                    network.heal();
                    for (NodeProcess node : nodes) {
                        await(node, true, "old", "new");
                    }
                    assertThat(old.complaints()).as(alone.process().log()).isEmpty();
                    assertThat(newcomer.complaints()).as(alone.process().log()).isEmpty();
                }
            }
        }
    }
}
