package io.mainstay.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameWriter;
import io.mainstay.common.backup.BackupHeader;
import io.mainstay.kernel.tier.DeletionHolds;
import io.mainstay.platform.Clock;
import io.mainstay.platform.sim.SimObjectStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;

class BackupSchedulerTest {

    @TempDir Path directory;

    private Instant now = Instant.parse("2026-03-01T10:20:30Z");
    private String failureMessage = "";
    private boolean truncated;
    private String cluster = "c";
    private long uptimeNanos;
    private long retentionMs = Long.MAX_VALUE;

    private BackupScheduler schedule(int keep, Integer... hours) {
        return scheduler(
                new BackupScheduler.Plan(
                        new DirectoryBackups(directory, cluster),
                        null,
                        new TreeSet<>(List.of(hours)),
                        keep,
                        ZoneOffset.UTC));
    }

    private BackupScheduler scheduler(BackupScheduler.Plan plan) {
        Clock clock =
                new Clock() {
                    @Override
                    public long wallMs() {
                        return now.toEpochMilli();
                    }

                    @Override
                    public long retentionMs() {
                        return retentionMs;
                    }

                    @Override
                    public long nanoTime() {
                        return uptimeNanos;
                    }
                };

        return new BackupScheduler(plan, "node/1", this::write, clock);
    }

    private void write(OutputStream to) throws IOException {
        if (!failureMessage.isEmpty()) {
            throw new IOException(failureMessage);
        }
        BackupFrameWriter frames = new BackupFrameWriter(to);
        frames.write(
                BackupFrame.Type.HEAD,
                new BackupHeader(
                                now.toString(),
                                "node/1",
                                "0",
                                cluster,
                                1 << 24,
                                0,
                                true,
                                "",
                                Map.of(),
                                false)
                        .encode());
        if (!truncated) {
            frames.write(BackupFrame.Type.END);
        }
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void firstBackupIsImmediateAndNextIsOnSchedule() throws IOException {
        BackupScheduler schedule = schedule(7, 2, 14);
        schedule.runIfDue();
        assertThat(files()).containsExactly("mainstay-node_1-20260301T102030Z.backup");
        now = Instant.parse("2026-03-01T13:59:59Z");
        schedule.runIfDue();
        assertThat(files()).hasSize(1);
        now = Instant.parse("2026-03-01T14:00:00Z");
        schedule.runIfDue();
        schedule.runIfDue();
        assertThat(files()).hasSize(2);
        // The node is down over the scheduled hour, and the next process catches up.
        now = Instant.parse("2026-03-02T09:00:00Z");
        schedule(7, 2, 14).runIfDue();
        assertThat(files()).hasSize(3).last().isEqualTo("mainstay-node_1-20260302T090000Z.backup");
    }

    @Test
    void aBackupFromTheFutureStopsNoBackupAndIsKept() throws IOException {
        BackupScheduler schedule = schedule(1, 0);
        for (String day : List.of("04-01", "03-01", "03-02")) {
            now = Instant.parse("2026-%sT00:00:01Z".formatted(day));
            schedule.runIfDue();
        }
        assertThat(files())
                .containsExactly(
                        "mainstay-node_1-20260302T000001Z.backup",
                        "mainstay-node_1-20260401T000001Z.backup");
    }

    @Test
    void backupsAreCreatedButNotPrunedAfterAGap() throws IOException {
        BackupScheduler schedule = schedule(1, 0);
        schedule.runIfDue();
        retentionMs = now.toEpochMilli();
        now = now.plusSeconds(30 * 86_400);
        schedule.runIfDue();
        assertThat(files()).hasSize(2);
    }

    @Test
    void aRestoredCopyNeitherCountsNorPrunesTheBackupsOfItsOriginal() throws IOException {
        schedule(1, 0).runIfDue();
        cluster = "copy";
        BackupScheduler copy = schedule(1, 0);
        copy.runIfDue();
        assertThat(copy.failure()).contains("another cluster");
        for (String time : List.of("01T11", "02T11")) {
            now = Instant.parse("2026-03-%s:00:00Z".formatted(time));
            copy.runIfDue();
            assertThat(files())
                    .containsExactly(
                            "mainstay-node_1-20260301T102030Z.backup",
                            "mainstay-node_1-202603%s0000Z.backup".formatted(time));
        }
    }

    @Test
    void aBackupThatIsLongOverdueIsReported() {
        BackupScheduler schedule = schedule(1, 0);
        schedule.runIfDue();
        uptimeNanos = Duration.ofDays(1).toNanos();
        now = Instant.parse("2026-03-02T05:59:00Z");
        assertThat(schedule.overdue()).isEmpty();
        now = Instant.parse("2026-03-02T06:01:00Z");
        assertThat(schedule.overdue()).containsExactly("the newest is from 2026-03-01T10:20:30Z");
        schedule.runIfDue();
        assertThat(schedule.overdue()).isEmpty();
    }

    @Test
    void newestBackupsAndUnrelatedFilesAreKept() throws IOException {
        Files.writeString(directory.resolve("mainstay-node_1-mine.backup"), "");
        Files.writeString(directory.resolve("mainstay-node_2-20200101T000000Z.backup"), "");
        BackupScheduler schedule = schedule(2, 0);
        for (int day = 1; day <= 4; day++) {
            now = Instant.parse("2026-03-0%dT00:00:01Z".formatted(day));
            schedule.runIfDue();
        }
        assertThat(files())
                .containsExactly(
                        "mainstay-node_1-20260303T000001Z.backup",
                        "mainstay-node_1-20260304T000001Z.backup",
                        "mainstay-node_1-mine.backup",
                        "mainstay-node_2-20200101T000000Z.backup");
    }

    @Test
    void incompleteBackupIsDeletedAndReportedUntilOneSucceeds() throws IOException {
        BackupScheduler schedule = schedule(7, 2);
        truncated = true;
        schedule.runIfDue();
        assertThat(files()).isEmpty();
        assertThat(schedule.failure()).isNotEmpty();
        truncated = false;
        failureMessage = "the disk is full";
        now = now.plusSeconds(601);
        schedule.runIfDue();
        assertThat(schedule.failure()).isEqualTo("the disk is full");
        failureMessage = "";
        schedule.runIfDue();
        assertThat(files()).as("not tried again at once").isEmpty();
        now = now.plusSeconds(601);
        schedule.runIfDue();
        assertThat(files()).hasSize(1);
        assertThat(schedule.failure()).isEmpty();
    }

    @Test
    void partialFileOfAKilledProcessIsDeleted() throws IOException {
        Files.createTempFile(directory, "mainstay-node_1-", ".part");
        Files.createFile(directory.resolve("mainstay-node_1-2-345.part"));
        schedule(7, 2).runIfDue();
        assertThat(files())
                .containsExactly(
                        "mainstay-node_1-2-345.part", "mainstay-node_1-20260301T102030Z.backup");
    }

    @Test
    void backupsInTheObjectStoreAreRotatedAndHoldRemoteSegments() throws IOException {
        SimObjectStore store = new SimObjectStore(new SplittableRandom(1));
        DeletionHolds holds = new DeletionHolds(store, "c");
        BackupScheduler scheduler =
                scheduler(
                        new BackupScheduler.Plan(
                                new ObjectStoreBackups(store, "c"),
                                holds,
                                new TreeSet<>(List.of(3)),
                                2,
                                ZoneOffset.UTC));
        for (int day = 0; day < 5; day++) {
            now = now.plus(Duration.ofDays(1));
            truncated = day == 1;
            scheduler.runIfDue();
            assertThat(scheduler.failure().isEmpty()).isEqualTo(!truncated);
        }
        assertThat(store.keys("c/backups/")).hasSize(2);
        assertThat(store.keys("c/backup-parts/")).hasSize(2);
        assertThat(holds.heldSinceMs(now.toEpochMilli()))
                .isBetween(
                        now.minus(Duration.ofDays(3)).toEpochMilli(),
                        now.minus(Duration.ofDays(1)).toEpochMilli());
    }
}
