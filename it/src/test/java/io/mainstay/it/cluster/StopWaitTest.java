package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Sends SIGTERM to nodes that have `cluster.stop-wait-ms`.
@LongTest
class StopWaitTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir Path directory;

    @Test
    void nodesThatAreSignalledTogetherStopOneAtATime() throws Exception {
        try (var cluster = TestCluster.threeVoters(directory, "cluster.stop-wait-ms=600000")) {
            List<NodeProcess> waiting = new ArrayList<>(cluster.nodes());
            // A client that gets a yes takes no turn.
            for (NodeProcess node : waiting) {
                assertThat(TestHttp.get(node.httpUrl() + "/may-stop?wait=60").status())
                        .isEqualTo(200);
            }
            waiting.forEach(node -> ProcessHandle.of(node.process().pid()).orElseThrow().destroy());

            while (!waiting.isEmpty()) {
                Conditions.await(
                        "a node to stop",
                        TIMEOUT,
                        () -> waiting.stream().anyMatch(node -> !node.process().isAlive()));
                List<NodeProcess> stopped =
                        waiting.stream().filter(node -> !node.process().isAlive()).toList();
                assertThat(stopped).hasSize(1);
                NodeProcess first = stopped.getFirst();
                waiting.remove(first);
                assertThat(first.process().exitCode()).isEqualTo(143);
                for (NodeProcess node : waiting) {
                    assertThat(TestHttp.get(node.httpUrl() + "/may-stop?wait=3").status())
                            .isEqualTo(503);
                }
                first.restart();
            }
        }
    }
}
