package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.network.ProxiedNetwork;
import io.mainstay.testkit.network.TestNetwork;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Kills, pauses and partitions three nodes for an hour, one fault at a time. Nothing that was
/// confirmed may be lost. `target/faults.html` shows the gaps that clients saw.
/// `-Dmainstay.minutes=3` shortens the run.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class FaultsOverTimeTest {

    private static final long MINUTES = Long.getLong("mainstay.minutes", 60);
    private static final Path PAGE = Path.of("target", "faults.html");
    private static final Duration LEASE = Duration.ofSeconds(8);
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    /// The quiet time between faults, so that each gap can be attributed to one fault.
    private static final long CALM_MS = 3_000;

    /// Shorter gaps are normal.
    private static final long MIN_GAP_MS = 250;

    @TempDir Path directory;

    @Test
    @Timeout(value = 6, unit = TimeUnit.HOURS)
    void nothingConfirmedIsLost() throws Exception {
        long seed = Long.getLong("mainstay.seed", System.nanoTime());
        ZnodeRegisterClient.SharedState register = new ZnodeRegisterClient.SharedState();
        try (TestNetwork network = new ProxiedNetwork(3, directory);
                ThreeNodeCluster cluster = new ThreeNodeCluster(directory, network.hosts());
                RecoveringApplication application =
                        new RecoveringApplication(cluster.nodes(), "orders");
                FailoverRegistrationLoad services = new FailoverRegistrationLoad(cluster.nodes());
                ZnodeRegisterClient znodes =
                        new ZnodeRegisterClient(zooKeepers(cluster.nodes()), "znodes", register)) {
            FaultTimeline timeline =
                    new FaultTimeline(
                            List.of(
                                    new ProgressTracker(
                                            "messages confirmed",
                                            MIN_GAP_MS,
                                            application::confirms),
                                    new ProgressTracker(
                                            "messages delivered",
                                            MIN_GAP_MS,
                                            application::arrivals),
                                    new ProgressTracker(
                                            "instances registered",
                                            MIN_GAP_MS,
                                            services::responseCount),
                                    new ProgressTracker(
                                            "znodes read and written",
                                            MIN_GAP_MS,
                                            register.operations::get)));
            try (timeline) {
                injectFaults(cluster, network, timeline, new Random(seed));
            } finally {
                Files.writeString(PAGE, page(timeline).html());
                System.out.println("FaultsOverTimeTest: see " + PAGE.toAbsolutePath());
            }
            System.out.printf("seed %d: %s%n", seed, application.stopAndVerify());
            assertThat(register.violations).isEmpty();
            for (NodeProcess node : cluster.nodes()) {
                awaitRegistered(node, services.acknowledged());
            }
            assertThat(znodes.rootChildren()).contains("znodes");
        }
    }

    private static void injectFaults(
            ThreeNodeCluster cluster, TestNetwork network, FaultTimeline timeline, Random random)
            throws Exception {
        while (true) {
            for (ClusterFault fault : ClusterFault.plan(40, random)) {
                Thread.sleep(CALM_MS);
                if (timeline.nowMs() >= TimeUnit.MINUTES.toMillis(MINUTES)) {
                    return;
                }
                timeline.during(
                        fault.name(),
                        () -> {
                            fault.inject(cluster.nodes(), network, random, LEASE);
                            cluster.awaitHealth();
                        });
            }
        }
    }

    private static TimelinePage page(FaultTimeline timeline) {
        return new TimelinePage(
                "%d faults of a cluster of three nodes in %d minutes"
                        .formatted(
                                timeline.faults().size(),
                                TimeUnit.MILLISECONDS.toMinutes(timeline.nowMs())),
                timeline.nowMs(),
                timeline.faults(),
                timeline.lanes());
    }

    private static String zooKeepers(List<NodeProcess> nodes) {
        return String.join(
                ",", nodes.stream().map(node -> "127.0.0.1:" + node.zooKeeperPort()).toList());
    }

    private static void awaitRegistered(NodeProcess node, Set<String> acknowledged) {
        Conditions.await(
                "all instances that were acknowledged",
                TIMEOUT,
                () -> RegistryPoller.fetchIds(node).containsAll(acknowledged));
    }
}
