package io.mainstay.it.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mainstay.cli.CliJson;
import io.mainstay.client.Credentials;
import io.mainstay.client.lock.HeldLock;
import io.mainstay.client.lock.LockClient;
import io.mainstay.it.CliRunner;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.cluster.FollowerProcess;
import io.mainstay.it.cluster.SmallDisk;
import io.mainstay.it.cluster.TestArchive;
import io.mainstay.it.system.load.LoadCatalog;
import io.mainstay.it.system.load.NodeCondition;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Replaces three nodes with their standby, at the same addresses, while every load keeps running.
@LongTest
@Tag("system-restore")
@Timeout(1_200)
class StandbySystemTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /// The time of a restore point is the end of its cut, which may have taken this long.
    private static final Duration MAX_CUT = Duration.ofSeconds(1);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private TestArchive archive;
    private FollowerProcess follower;
    private Issued lastIssued;

    private interface SiteSwitch {
        /// Returns when the nodes have stopped and the standby is promoted.
        void run(SystemCluster cluster, RunningLoads loads) throws Exception;
    }

    /// Numbers that must never go back.
    private record Issued(long token, long id) {

        static Issued by(NodeProcess node) {
            return Conditions.awaitValue("a token and an id", TIMEOUT, () -> request(node));
        }

        private static Issued request(NodeProcess node) throws Exception {
            try (LockClient locks = LockClient.of(URI.create(node.httpUrl()), Credentials.NONE);
                    HeldLock lock = locks.lock("fence")) {
                String ids =
                        TestHttp.call("POST", node.httpUrl() + "/api/v1/coordination/ids", "{}")
                                .body();
                Object id = CliJson.list(CliJson.parse(ids), "ids").getFirst();
                return new Issued(lock.token(), Long.parseLong(id.toString()));
            }
        }
    }

    @Test
    void plannedSwitchLosesNothing() throws Exception {
        switchUnderLoad(
                (cluster, _) -> {
                    lastIssued = Issued.by(cluster.nodes().getLast());
                    assertThat(CliJson.member(promote("promote --planned"), "lossless"))
                            .isEqualTo(true);
                    Conditions.await(
                            "the exit of the old nodes",
                            TIMEOUT,
                            () ->
                                    cluster.nodes().stream()
                                            .noneMatch(node -> node.process().isAlive()));
                });
    }

    @Test
    void failoverKeepsEverythingThatWasAcknowledgedBeforeTheCut() throws Exception {
        switchUnderLoad(
                (cluster, loads) -> {
                    NavigableMap<Instant, Runnable> marks = new ConcurrentSkipListMap<>();
                    try (var marker = Executors.newSingleThreadScheduledExecutor()) {
                        var _ =
                                marker.scheduleWithFixedDelay(
                                        () -> {
                                            Runnable rewind = loads.mark();
                                            marks.put(Instant.now(), rewind);
                                        },
                                        0,
                                        250,
                                        TimeUnit.MILLISECONDS);
                        archive.awaitRestorePoint(cluster.nodes().getFirst());
                        loads.awaitProgress(_ -> true, 1, TIMEOUT);
                        lastIssued = Issued.by(cluster.nodes().getLast());
                        cluster.nodes().forEach(NodeProcess::kill);
                    }
                    Instant killed = Instant.now();
                    Instant cut =
                            Instant.parse(
                                    String.valueOf(
                                            CliJson.member(promote("promote"), "restorePoint")));
                    System.out.println("Lost " + Duration.between(cut, killed));
                    marks.floorEntry(cut.minus(MAX_CUT)).getValue().run();
                });
    }

    /// Ends the follower first, which would otherwise serve on ports of its own.
    private Object promote(String command) throws Exception {
        follower.close();
        return archive.run(command + " --data standby/data");
    }

    private void switchUnderLoad(SiteSwitch siteSwitch) throws Exception {
        assumeTrue(SmallDisk.isPossible(), "a tmpfs in a mount namespace (unshare)");
        System.out.println("Logs in " + directory);
        archive =
                new TestArchive(
                        directory,
                        List.of(
                                "archive.directory=" + directory.resolve("archive"),
                                "archive.interval-ms=5000"));
        try (SystemCluster cluster =
                        new SystemCluster(directory, 1, false, false, archive.settings());
                RunningLoads loads = new RunningLoads(LoadRate.NORMAL)) {
            cluster.awaitRecovery();
            archive.awaitRestorePoint(cluster.nodes().getFirst());
            follower = new FollowerProcess(archive, "standby", "");
            try {
                loads.start(cluster.context, List.of(LoadCatalog.values()));
                cluster.nodes()
                        .forEach(
                                node ->
                                        cluster.context.setCondition(
                                                node, NodeCondition.DISCONNECTED));
                siteSwitch.run(cluster, loads);
            } finally {
                follower.close();
            }
            cluster.replaceWith(directory.resolve("standby/data"));
            resolveParked(cluster.nodes().getFirst());
            loads.awaitProgress();
            verify(cluster, loads);
        }
    }

    private static void resolveParked(NodeProcess node) {
        CliRunner.Result result =
                new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()))
                        .run("transaction resolve commit --all --reason test --yes".split(" "));
        assertThat(result.exitCode()).as(result.toString()).isZero();
        System.out.print(result.out());
    }

    private void verify(SystemCluster cluster, RunningLoads loads) {
        Issued next = Issued.by(cluster.nodes().getLast());
        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(next.token()).as("fencing token").isGreaterThan(lastIssued.token());
        softly.assertThat(next.id()).as("generated id").isGreaterThan(lastIssued.id());
        softly.assertThat(loads.stop()).isEmpty();
        softly.assertThat(loads.verify()).isEmpty();
        softly.assertThat(cluster.context.violations()).isEmpty();
        softly.assertThat(cluster.fatalLogLines()).isEmpty();
        System.out.println("Successful operations: " + loads.progress());
        softly.assertAll();
    }
}
