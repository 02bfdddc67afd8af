package io.mainstay.it.cluster;

import static io.mainstay.it.cluster.TestCluster.perNode;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Grows a loaded cluster from three nodes to six by joins alone, and shrinks it again.
@LongTest
@ExtendWith(ClusterPermit.class)
@Tag("cluster-growth")
class GrowAndShrinkTest {
    /// The max ratio of the copied bytes to those that an even placement requires.
    private static final double MAX_COPIED = 1.2;

    /// The max ratio of the bytes on the fullest of six nodes to those on one of three.
    private static final double MAX_STORED = 0.65;

    @TempDir Path directory;

    @Test
    void dataSpreadsAndReturnsWithoutRestartsOrClientErrors() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.processes(directory, 3)) {
            cluster.awaitBalanced();
            try (MixedLoad load = new MixedLoad(cluster.nodes())) {
                Object three =
                        cluster.awaitStatus(
                                "the size of the backlog",
                                status ->
                                        Collections.min(perNode(status, "bytes"))
                                                >= QueueBacklog.TOTAL_BYTES);

                cluster.growTo(6);
                Object six = cluster.awaitBalanced();
                load.awaitProgress();
                double grown =
                        (sum(six, "copiedBytes", 6) - sum(three, "copiedBytes", 3))
                                / (sum(six, "bytes", 6) / 2);
                double stored = Collections.max(perNode(six, "bytes")) / (sum(six, "bytes", 6) / 3);

                for (int node = 4; node <= 6; node++) {
                    cluster.cli("remove n" + node + " --yes --no-wait");
                }
                // Copies to a node that then leaves count too.
                Map<Long, Long> copied = new HashMap<>();
                cluster.awaitStatus("three nodes", status -> recordCopied(status, copied) == 3);
                Object again = cluster.awaitBalanced();
                load.awaitProgress();
                recordCopied(again, copied);
                double shrunk =
                        (copied.values().stream().mapToDouble(Long::doubleValue).sum()
                                        - sum(six, "copiedBytes", 6))
                                / (sum(again, "bytes", 3) - sum(six, "bytes", 3));
                System.out.printf(
                        "Copied / necessary: %.2f to grow, %.2f to shrink. Fullest of six: %.2f%n",
                        grown, shrunk, stored);

                load.stopAndVerify();
                SoftAssertions softly = new SoftAssertions();
                softly.assertThat(load.failures()).isEmpty();
                softly.assertThat(grown).as("copied to grow").isBetween(0.5, MAX_COPIED);
                softly.assertThat(shrunk).as("copied to shrink").isBetween(0.5, MAX_COPIED);
                softly.assertThat(stored).as("fullest of six").isLessThanOrEqualTo(MAX_STORED);
                softly.assertAll();
                for (NodeProcess node : cluster.nodes()) {
                    assertThat(node.process().log()).containsOnlyOnce("Starting Mainstay");
                }
            }
        }
    }

    /// Notes the latest count of each node, and returns the number of nodes.
    private static int recordCopied(Object status, Map<Long, Long> byNode) {
        List<?> nodes = CliJson.list(status, "nodes");
        for (Object node : nodes) {
            if (CliJson.member(node, "copiedBytes") instanceof Number bytes) {
                byNode.put(TestCluster.number(node, "node"), bytes.longValue());
            }
        }
        return nodes.size();
    }

    private static double sum(Object status, String field, int firstNodes) {
        return (double)
                perNode(status, field).stream().limit(firstNodes).mapToLong(Long::longValue).sum();
    }
}
