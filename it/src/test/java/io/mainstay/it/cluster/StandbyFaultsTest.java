package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.consul.ConsulClient;
import io.mainstay.it.system.restore.RestoreWitness;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.archive.ArchiveStore;
import io.mainstay.server.archive.PromotionMarkers;
import io.mainstay.server.objectstore.DirectoryObjectStore;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.SeaweedFs;
import io.mainstay.testkit.TestCertificate;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Loses a site, and interrupts the promotion of its standby; restores in parts; follows across a gap.
@LongTest
@Tag("standby")
@Timeout(900)
class StandbyFaultsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /// The lines that `promote` prints before its steps.
    private static final List<String> STEPS =
            List.of("Catching up", "Waiting for the final cut", "Converting", "Verifying");

    @TempDir Path directory;

    private static Jedis redis(TestNode node) {
        return new Jedis(node.address(), node.redisPort(), 60_000);
    }

    private static void set(TestNode node, String value) {
        try (Jedis redis = redis(node)) {
            redis.set("key", value);
        }
    }

    private static String get(TestNode node) {
        try (Jedis redis = redis(node)) {
            return redis.get("key");
        }
    }

    @Test
    void standbyOutlivesItsSiteAndKilledPromotionsAndFailsBack() throws Exception {
        TestArchive archive = new TestArchive(directory);
        CrossGroupLoad.Progress archived;
        List<Instant> moments = new ArrayList<>();
        try (var source = TestCluster.processes(directory, 3, archive.settings())) {
            archive.awaitRestorePoint(source.node(1));
            archive.createStandby("standby", "");
            try (CrossGroupLoad load = new CrossGroupLoad(source.node(2))) {
                archived = load.advance();
                // Commits are running at each of these cuts.
                for (int i = 0; i < 3; i++) {
                    moments.add(archive.awaitRestorePoint(source.node(1)));
                }
            }
            set(source.node(1), "before the loss");
            archive.awaitRestorePoint(source.node(1));
            source.nodes().forEach(NodeProcess::kill);

            for (String step : STEPS) {
                killPromotionAt(archive, step);
            }
            assertThat(CliJson.member(archive.run("promote --data standby/data"), "lossless"))
                    .isEqualTo(false);
            assertThatThrownBy(source.node(1)::restart)
                    .hasMessageContaining("standby was promoted");
        }
        try (NodeProcess promoted =
                NodeProcess.start(directory.resolve("standby"), archive.settings())) {
            assertThat(get(promoted)).isEqualTo("before the loss");
            CrossGroupLoad.assertWhole(promoted, archived);

            archive.awaitRestorePoint(promoted);
            archive.createStandby("back", "");
            set(promoted, "before the failback");
            archive.run("promote --planned --data back/data");
            Conditions.await("the old node's exit", TIMEOUT, () -> !promoted.process().isAlive());
            assertThat(promoted.process().log()).contains("standby was promoted");
        }
        try (EmbeddedNode back = EmbeddedNode.start(directory.resolve("back"))) {
            assertThat(get(back)).isEqualTo("before the failback");
        }
        assertMomentsAreWhole(archive, moments, archived);
    }

    @Test
    void followerCompletesAnInterruptedPromotionAndReportsTheLoss() throws Exception {
        TestArchive archive = new TestArchive(directory);
        try (EmbeddedNode source =
                EmbeddedNode.start(directory.resolve("source"), archive.settings())) {
            set(source, "archived");
            archive.awaitRestorePoint(source);
        }
        try (FollowerProcess standby = new FollowerProcess(archive, "standby", "")) {
            killPromotionAt(archive, "Verifying");
            standby.awaitServing();
            assertThat(get(standby)).isEqualTo("archived");
            assertThat(standby.log())
                    .contains("Promoted with the state of", "Later writes are lost", "may go back");
        }
    }

    private void assertMomentsAreWhole(
            TestArchive archive, List<Instant> moments, CrossGroupLoad.Progress archived)
            throws Exception {
        String cluster =
                Files.readAllLines(directory.resolve("n1/data/identity")).stream()
                        .filter(line -> line.startsWith("cluster="))
                        .findFirst()
                        .orElseThrow();
        for (int i = 0; i < moments.size(); i++) {
            archive.run(
                    "restore --until %s --%s --data at%d/data"
                            .formatted(moments.get(i), cluster, i));
            try (EmbeddedNode restored = EmbeddedNode.start(directory.resolve("at" + i))) {
                CrossGroupLoad.assertWhole(restored, archived);
            }
        }
    }

    private static void killPromotionAt(TestArchive archive, String step) throws Exception {
        CliRunner.RunningCommand promote = archive.start("promote --data standby/data");
        try {
            Conditions.await(
                    step,
                    TIMEOUT,
                    () ->
                            !promote.process().isAlive()
                                    || hasReached(Files.readString(promote.errFile()), step));
            assertThat(promote.process().isAlive())
                    .as(Files.readString(promote.errFile()))
                    .isTrue();
        } finally {
            promote.process().destroyForcibly().waitFor();
        }
    }

    /// An earlier attempt may have completed the step before it was killed.
    private static boolean hasReached(String output, String step) {
        return STEPS.subList(STEPS.indexOf(step), STEPS.size()).stream().anyMatch(output::contains);
    }

    @Test
    void clientsThatKeepRunningContinueAtThePromotedStandby() throws Exception {
        TestArchive archive = new TestArchive(directory);
        Path home = directory.resolve("source");
        EmbeddedNode first = EmbeddedNode.start(home, archive.settings(ConsulClient.ENABLED));
        String[] ports =
                Stream.concat(
                                Stream.of("kafka", "rocketmq", "rocketmq-broker", "consul", "dtm")
                                        .map(name -> name + ".port=" + first.port(name)),
                                Stream.of(ConsulClient.ENABLED))
                        .toArray(String[]::new);
        try (RestoreWitness clients = new RestoreWitness(List.of(first))) {
            try (first) {
                archive.awaitRestorePoint(first);
                archive.createStandby("standby", "");
                clients.beforeBackup(first);
                archive.awaitRestorePoint(first);
            }
            // These changes never reach the archive.
            try (EmbeddedNode isolated = EmbeddedNode.start(home, ports)) {
                clients.afterBackup(isolated);
            }
            archive.run("promote --data standby/data");
            try (EmbeddedNode promoted = EmbeddedNode.start(directory.resolve("standby"), ports)) {
                clients.afterRestore(promoted);
            }
        }
    }

    @Test
    void partsOfAStandbyAndOfAMomentFormAClusterEach() throws Exception {
        TestArchive archive = new TestArchive(directory);
        CrossGroupLoad.Progress committed;
        Instant moment;
        try (EmbeddedNode source =
                EmbeddedNode.start(directory.resolve("source"), archive.settings())) {
            archive.awaitRestorePoint(source);
            archive.createStandby("standby/n1", "--part 1/2");
            try (CrossGroupLoad load = new CrossGroupLoad(source)) {
                committed = load.advance();
                moment = archive.awaitRestorePoint(source);
            }
            archive.createStandby("standby/n2", "--part 2/2");
            set(source, "last");
            archive.run("promote --planned --data standby/n1/data");
            archive.run("promote --planned --data standby/n2/data");
        }
        try (var cluster = TestCluster.embedded(directory.resolve("standby"), 2)) {
            cluster.awaitBalanced();
            assertThat(get(cluster.node(2))).isEqualTo("last");
            CrossGroupLoad.assertWhole(cluster.node(2), committed);
        }
        archive.run("restore --until " + moment + " --part 1/2 --data moment/n1/data");
        archive.run("restore --until " + moment + " --part 2/2 --data moment/n2/data");
        try (var cluster = TestCluster.embedded(directory.resolve("moment"), 2)) {
            cluster.awaitBalanced();
            assertThat(get(cluster.node(2))).isNull();
            CrossGroupLoad.assertWhole(cluster.node(1), committed);
        }
    }

    @Test
    void standbyRestoresTheNextBaseAfterAGapAndADrillAffectsNeitherSite() throws Exception {
        TestArchive archive = new TestArchive(directory);
        Path home = directory.resolve("source");
        try (EmbeddedNode source = EmbeddedNode.start(home, archive.settings())) {
            archive.awaitRestorePoint(source);
            archive.createStandby("standby", "");
        }
        try (EmbeddedNode unarchived = EmbeddedNode.start(home)) {
            for (int i = 0; i < 500; i++) {
                set(unarchived, "x".repeat(100_000));
            }
        }
        CliRunner.RunningCommand follower = archive.start("restore --follow --data standby/data");
        try (EmbeddedNode source = EmbeddedNode.start(home, archive.settings())) {
            set(source, "after the gap");
            archive.awaitRestorePoint(source);
            Object only = CliJson.list(archive.run("restore --list"), "archives").getFirst();
            assertThat(CliJson.list(only, "windows")).hasSize(2);

            CliRunner.RunningCommand drill = archive.start("promote --drill --data standby/data");
            try (Jedis copy = new Jedis("127.0.0.1", awaitRedisPort(drill), 60_000)) {
                assertThat(copy.get("key")).isEqualTo("after the gap");
                copy.set("key", "drill");
            } finally {
                drill.process().destroyForcibly().waitFor();
            }

            set(source, "after the drill");
            Instant written = archive.awaitRestorePoint(source);
            Conditions.await("the standby", TIMEOUT, () -> position(archive).isAfter(written));
            assertThat(follower.process().isAlive()).isTrue();
        } finally {
            follower.process().destroyForcibly().waitFor();
        }
        archive.run("promote --without-archive --data standby/data");
        try (EmbeddedNode promoted = EmbeddedNode.start(directory.resolve("standby"))) {
            assertThat(get(promoted)).isEqualTo("after the drill");
        }
    }

    @Test
    void finalCutOfAnAbandonedPromotionConfirmsNoLaterOne() throws Exception {
        TestArchive archive = new TestArchive(directory);
        Path home = directory.resolve("source");
        try (EmbeddedNode source = EmbeddedNode.start(home, archive.settings())) {
            archive.awaitRestorePoint(source);
            archive.createStandby("standby", "");
            try (ArchiveStore store =
                    new ArchiveStore(new DirectoryObjectStore(archive.directory()), "")) {
                new PromotionMarkers(store.select(null)).request(1);
            }
            Conditions.await(
                    "the problem",
                    TIMEOUT,
                    () ->
                            TestHttp.get(source.httpUrl() + "/api/v1/overview")
                                    .body()
                                    .contains("promotion of a standby"));
            archive.awaitRestorePoint(source);
        }
        Files.delete(archive.objects("promotion").getFirst());
        Files.delete(home.resolve("data/superseded"));
        try (EmbeddedNode isolated = EmbeddedNode.start(home)) {
            set(isolated, "lost");
            assertThat(CliJson.member(archive.run("promote --data standby/data"), "lossless"))
                    .isEqualTo(false);
        }
    }

    @Test
    void standbyReportsItsPositionWithoutTheArchive() throws Exception {
        TestArchive archive = new TestArchive(directory);
        try (EmbeddedNode source =
                EmbeddedNode.start(directory.resolve("source"), archive.settings())) {
            archive.awaitRestorePoint(source);
            archive.createStandby("standby", "");
        }
        Files.move(archive.directory(), directory.resolve("unmounted"));
        CliRunner.Result listed = archive.tryRun("restore --list --data standby/data");
        assertThat(listed.out()).contains("The standby in");
        assertThat(listed.exitCode()).isOne();
    }

    private static Instant position(TestArchive archive) throws Exception {
        Object list = archive.run("restore --list --data standby/data");
        return Instant.parse(String.valueOf(CliJson.at(list, "standby.restorePoint")));
    }

    private int awaitRedisPort(CliRunner.RunningCommand drill) throws IOException {
        Path listeners = directory.resolve("standby/data-drill/listeners.json");
        Conditions.await(
                "the drill", TIMEOUT, () -> Files.exists(listeners) || !drill.process().isAlive());
        assertThat(listeners).as(Files.readString(drill.errFile())).exists();
        Object url = CliJson.member(CliJson.parse(Files.readString(listeners)), "redis");
        return URI.create(String.valueOf(url)).getPort();
    }

    @Test
    void archiveInAnObjectStoreRestoresTieredMessages() throws Exception {
        try (SeaweedFs store =
                new SeaweedFs(
                        Files.createDirectory(directory.resolve("store")),
                        TestCertificate.create(directory.resolve("tls"), "EC"))) {
            List<String> settings = new ArrayList<>(SeaweedFs.settings(store.port()));
            settings.addAll(List.of("archive.object-store=true", "object-store.segment-ms=100"));
            TestArchive archive = new TestArchive(directory, settings);
            try (EmbeddedNode source =
                    EmbeddedNode.start(directory.resolve("source"), archive.settings())) {
                archive.awaitRestorePoint(source);
                archive.createStandby("standby", "");
                ArchiveTest.cli(
                        source,
                        "topic create cold --set remote.storage.enable=true --set local.retention.ms=1");
                ArchiveTest.cli(source, "topic produce cold tiered");
                Conditions.await(
                        "the eviction",
                        TIMEOUT,
                        () ->
                                TestHttp.get(source.httpUrl() + "/metrics")
                                        .body()
                                        .lines()
                                        .anyMatch(
                                                line ->
                                                        line.matches(
                                                                "mainstay_tier.*evicted.* [1-9].*")));
                archive.awaitRestorePoint(source);
                archive.run("restore --until latest --check");
                archive.run("promote --planned --data standby/data");
            }
            try (EmbeddedNode promoted =
                    EmbeddedNode.start(directory.resolve("standby"), archive.settings())) {
                assertThat(ArchiveTest.cli(promoted, "topic consume cold")).contains("tiered");
            }
        }
    }
}
