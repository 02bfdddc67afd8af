package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;

/// Restores a node to a moment with `restore --until`, from an intact and from a damaged archive.
@Tag("standby")
class ArchiveTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir Path directory;

    static String cli(TestNode node, String command) {
        CliRunner.Result result =
                new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl())).run(command.split(" "));
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.out();
    }

    private static Jedis redis(TestNode node) {
        return new Jedis(node.address(), node.redisPort(), 60_000);
    }

    @Test
    void restoresTheMomentBeforeAMistakeAndRejectsBadInput() throws Exception {
        TestArchive archive = new TestArchive(directory);
        Path home = directory.resolve("source");
        Instant beforeMistake;
        try (EmbeddedNode source = EmbeddedNode.start(home, archive.settings())) {
            archive.awaitRestorePoint(source);
            assertThat(cli(source, "status")).contains("newest restore point");
            cli(source, "topic create orders");
            cli(source, "topic produce orders first");
        }
        try (EmbeddedNode source = EmbeddedNode.start(home, archive.settings());
                Jedis redis = redis(source)) {
            // The group of the keys is newer than the base.
            redis.set("key", "early");
            cli(source, "topic produce orders second");
            beforeMistake = archive.awaitRestorePoint(source);
            cli(source, "topic delete orders --yes");
            redis.set("key", "late");
            archive.awaitRestorePoint(source);

            archive.run(
                    "restore --drill --data early/data --until "
                            + beforeMistake.atOffset(ZoneOffset.ofHours(8)));
            try (EmbeddedNode early =
                            EmbeddedNode.start(directory.resolve("early"), archive.settings());
                    Jedis restored = redis(early)) {
                assertThat(cli(early, "topic consume orders")).contains("first", "second");
                assertThat(restored.get("key")).isEqualTo("early");
            }
        }
        List<?> archives = CliJson.list(archive.run("restore --list"), "archives");
        assertThat(archives).as("a drill writes no archive").hasSize(1);
        assertThat(CliJson.list(archives.getFirst(), "windows")).hasSize(1);

        archive.run("restore --until latest --data late/data");
        try (EmbeddedNode late = EmbeddedNode.start(directory.resolve("late"));
                Jedis restored = redis(late)) {
            assertThat(cli(late, "topic list")).doesNotContain("orders");
            assertThat(restored.get("key")).isEqualTo("late");
        }

        assertRejected(archive, "2020-01-01T00:00:00Z", "outside the restore window");
        // The newest object may belong to no point.
        Path log = lastLogBefore(archive, beforeMistake);
        byte[] intact = Files.readAllBytes(log);
        byte[] corrupt = intact.clone();
        corrupt[corrupt.length / 2] ^= 1;
        Files.write(log, corrupt);
        assertRejected(archive, "latest", log.getFileName() + " is corrupt");
        Files.write(log, intact);
        String itsPoint = log.toString().replace("/logs/", "/points/").replaceFirst("_\\w+$", "_");
        for (Path point : archive.objects("points")) {
            if (point.toString().startsWith(itsPoint)) {
                Files.delete(point);
            }
        }
        assertRejected(archive, "latest", "has a gap");
    }

    private static Path lastLogBefore(TestArchive archive, Instant time) throws IOException {
        for (Path log : archive.objects("logs").reversed()) {
            if (Files.getLastModifiedTime(log).toInstant().isBefore(time)) {
                return log;
            }
        }
        throw new AssertionError("no log object before " + time);
    }

    private void assertRejected(TestArchive archive, String time, String reason) throws Exception {
        CliRunner.Result result = archive.tryRun("restore --data rejected --until " + time);
        assertThat(result.exitCode()).isNotZero();
        assertThat(result.err()).contains(reason);
        if (Files.exists(directory.resolve("rejected"))) {
            assertThat(directory.resolve("rejected").toFile().list()).isSubsetOf("lock");
        }
    }

    @Test
    @LongTest
    void absentStoreRaisesAnAlarmAndBlocksNoWriter() throws Exception {
        TestArchive archive = new TestArchive(directory);
        Path store = Files.createDirectory(directory.resolve("store"));
        link(archive.directory(), store);
        try (EmbeddedNode source =
                        EmbeddedNode.start(directory.resolve("source"), archive.settings());
                Jedis redis = redis(source)) {
            archive.awaitRestorePoint(source);
            link(archive.directory(), Files.createFile(directory.resolve("no-directory")));
            // Several snapshots, each of which would delete the log.
            for (int i = 0; i < 300; i++) {
                redis.set("key-" + i % 10, i + "x".repeat(100_000));
            }
            Conditions.await(
                    "the alarm", TIMEOUT, () -> overview(source).contains("archive-behind"));
            link(archive.directory(), store);
            archive.awaitRestorePoint(source);
            Conditions.await(
                    "the end of the alarm",
                    TIMEOUT,
                    () -> !overview(source).contains("archive-behind"));
        }
        Object only = CliJson.list(archive.run("restore --list"), "archives").getFirst();
        assertThat(CliJson.list(only, "windows")).as("no gap").hasSize(1);
        archive.run("restore --until latest --data restored/data");
        try (EmbeddedNode restored = EmbeddedNode.start(directory.resolve("restored"));
                Jedis redis = redis(restored)) {
            assertThat(redis.get("key-9")).startsWith("299x");
        }
    }

    @Test
    @LongTest
    void emptiedStoreGetsANewBase() throws Exception {
        TestArchive archive = new TestArchive(directory);
        link(archive.directory(), Files.createDirectory(directory.resolve("store")));
        try (EmbeddedNode source =
                EmbeddedNode.start(directory.resolve("source"), archive.settings())) {
            archive.awaitRestorePoint(source);
            link(archive.directory(), Files.createDirectory(directory.resolve("empty")));
            archive.awaitRestorePoint(source);
        }
        archive.run("restore --until latest --check");
    }

    private void link(Path name, Path target) throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), target);
        Files.move(link, name, StandardCopyOption.ATOMIC_MOVE);
    }

    private static String overview(TestNode node) throws Exception {
        return TestHttp.get(node.httpUrl() + "/api/v1/overview").body();
    }
}
