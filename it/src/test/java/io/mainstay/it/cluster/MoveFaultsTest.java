package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// Kills the source, the target and the controller in each phase of a replica move, under load.
///
/// All replicas move back and forth between two of four data nodes. The clients connect to a fifth
/// node, which hosts and leads nothing. The phases after the copy last milliseconds, so the kill
/// follows the log line that begins the phase, and may arrive just after its end.
///
/// `-Dmainstay.kills` is a regular expression that selects cases such as `copying:target`.
@LongTest
@ExtendWith(ClusterPermit.class)
@Tag("cluster-moves")
class MoveFaultsTest {
    private static final List<String> PHASES =
            List.of("copying", "promoting", "demoting", "deleting");
    private static final List<String> VICTIMS = List.of("source", "target", "controller");
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int CLIENT_NODE = 4;

    @TempDir Path directory;

    private int source = 3;
    private int target = 5;

    @Test
    void everyMessageSurvivesKillsDuringMoves() throws Exception {
        String selected = ".*(" + System.getProperty("mainstay.kills", "") + ").*";
        List<String> cases =
                PHASES.stream()
                        .flatMap(phase -> VICTIMS.stream().map(victim -> phase + ":" + victim))
                        .filter(each -> each.matches(selected))
                        .toList();
        assertThat(cases).as("the selected cases").isNotEmpty();
        try (TestCluster<NodeProcess> cluster =
                TestCluster.processes(directory, 3, "cluster.copy-bytes-per-second=8MiB")) {
            NodeProcess clients = cluster.join("cluster.replicas=false");
            cluster.cli("drain n" + CLIENT_NODE);
            cluster.awaitBalanced();
            try (MixedLoad load = new MixedLoad(List.of(clients))) {
                cluster.join();
                startMove(cluster);
                for (String each : cases) {
                    String[] parts = each.split(":", 2);
                    int victim =
                            Conditions.awaitValue(
                                    each, TIMEOUT, () -> findVictim(cluster, parts[0], parts[1]));
                    cluster.stop(victim);
                    System.out.println("Killed n" + victim + " as " + each);
                    load.awaitProgress();
                    cluster.node(victim).restart();
                }
                assertThat(
                                TestCluster.perNode(cluster.awaitBalanced(), "queueVotes")
                                        .get(source - 1))
                        .isZero();
                load.stopAndVerify();
            }
        }
    }

    private void startMove(TestCluster<?> cluster) {
        cluster.cliOnceTargetResponds(
                "move-replicas n%d --to n%d --yes --no-wait".formatted(source, target));
    }

    /// Returns null unless a move is in the phase, and the cluster has recovered from the last kill.
    private @Nullable Integer findVictim(TestCluster<?> cluster, String phase, String victim)
            throws Exception {
        Object status = cluster.status();
        if (!"HEALTHY".equals(CliJson.member(status, "state"))) {
            return null;
        }
        if (TestCluster.number(status, "movingFrom") == 0
                && TestCluster.perNode(status, "queueVotes").get(source - 1) == 0) {
            int emptied = source;
            source = target;
            target = emptied;
            startMove(cluster);
            return null;
        }
        int node =
                switch (victim) {
                    case "source" -> source;
                    case "target" -> target;
                    default ->
                            (int) TestCluster.number(TestCluster.group(status, "meta"), "leader");
                };
        if (node < 0 || node == CLIENT_NODE) {
            return null;
        }
        boolean isInPhase =
                switch (phase) {
                    case "copying" ->
                            CliJson.list(status, "moves").stream().anyMatch(this::isPartlyCopied);
                    case "promoting" -> isLoggedSoon("has caught up and can become a voter");
                    case "demoting" -> isLoggedSoon("Node n" + target + " is now a voter");
                    default -> isLoggedSoon("Node n" + source + " is no longer a voter");
                };
        return isInPhase ? node : null;
    }

    private boolean isPartlyCopied(Object move) {
        long percent = TestCluster.number(move, "percent");
        return TestCluster.ids(move, "to").contains(target) && percent > 0 && percent < 70;
    }

    private boolean isLoggedSoon(String text) throws IOException {
        try (LogTrigger logs =
                new LogTrigger(
                        IntStream.rangeClosed(1, 5)
                                .mapToObj(node -> directory.resolve("n" + node + "/node.log"))
                                .toList())) {
            return logs.await(text, Duration.ofSeconds(2));
        }
    }
}
