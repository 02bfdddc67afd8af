package io.mainstay.kernel.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.journal.Journal.JournalFailedException;
import io.mainstay.kernel.journal.Journal.JournalFullException;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.TreeMap;

class JournalDiskFaultTest {

    private static final JournalConfig WATERMARK = new JournalConfig(64 << 10, 1 << 20);

    @Test
    void fullDiskAcceptsOnlyWritesThatFreeSpaceAndRecovers() throws IOException {
        SimDisk disk = new SimDisk(4 << 20);
        TreeMap<Long, byte[]> replayed = new TreeMap<>();
        SimClock clock = new SimClock(0);
        SegmentedJournal journal =
                JournalFixture.open(WATERMARK, disk, clock, new SplittableRandom(1), replayed);
        long end = append(journal, false);
        journal.flush();
        journal.sync();
        disk.setUsedByOthers(disk.totalBytes());
        clock.advance(Duration.ofMillis(50));
        append(journal, false);
        journal.flush();
        journal.sync();

        assertThat(journal.isFull()).isTrue();
        assertThatThrownBy(() -> append(journal, false))
                .isInstanceOf(JournalFullException.class)
                .hasMessageContaining("disk.watermark-bytes");
        journal.read(end, ByteBuffer.allocate(1_000));
        // The reserve runs out eventually, which does not fail the journal either.
        assertThatThrownBy(() -> appendFromReserveForever(journal))
                .isInstanceOf(JournalFullException.class);
        assertThat(journal.hasFailed()).isFalse();

        disk.setUsedByOthers(0);
        append(journal, false);
        journal.close();
        JournalFixture.open(WATERMARK, disk, clock, new SplittableRandom(1), replayed).close();
        assertThat(replayed).hasSizeGreaterThan(60);
    }

    private static void appendFromReserveForever(SegmentedJournal journal) throws IOException {
        for (int i = 0; i < 10_000; i++) {
            append(journal, true);
            journal.flush();
            journal.sync();
        }
    }

    private static long append(SegmentedJournal journal, boolean fromReserve) {
        ByteBuffer payload = ByteBuffer.allocate(1_000);
        return journal.append(RecordType.BATCH, 1, 0, 0, 1, payload, fromReserve);
    }

    @Test
    void failedSyncRejectsAllFurtherWrites() throws IOException {
        JournalFixture fixture = new JournalFixture(new SimDisk(1L << 30), 1);
        long durable = fixture.append(1, 100);
        fixture.sync();
        fixture.append(1, 100);
        fixture.journal.flush();
        fixture.disk.failNextSync();
        assertThatThrownBy(fixture.journal::sync).isInstanceOf(JournalFailedException.class);

        assertThat(fixture.journal.hasFailed()).isTrue();
        assertThat(fixture.journal.synced()).isEqualTo(durable);
        assertThatThrownBy(() -> fixture.append(1, 100)).isInstanceOf(JournalFailedException.class);
        assertThatThrownBy(fixture.journal::sync).isInstanceOf(JournalFailedException.class);
        fixture.journal.read(durable, ByteBuffer.allocate(100));
        fixture.journal.close();
    }

    @Test
    void failedWriteRejectsAllFurtherWrites() throws IOException {
        JournalFixture fixture = new JournalFixture(new SimDisk(1L << 30), 1);
        fixture.append(1, 100);
        fixture.disk.failNextWrite();
        assertThatThrownBy(fixture.journal::flush).isInstanceOf(JournalFailedException.class);
        assertThatThrownBy(() -> fixture.append(1, 100)).isInstanceOf(JournalFailedException.class);
        fixture.journal.close();
    }

    private static long appendAndSync(SegmentedJournal journal, int records) throws IOException {
        long end = 0;
        for (int i = 0; i < records; i++) {
            end = append(journal, false);
            journal.flush();
            journal.sync();
        }
        return end;
    }

    private static void leaveFree(SimDisk disk, long bytes) {
        disk.setUsedByOthers(0);
        disk.setUsedByOthers(disk.usableBytes() - bytes);
    }

    @Test
    void recycledSegmentsAreDeletedOnlyIfThatEndsTheShortage() throws IOException {
        SimDisk disk = new SimDisk(4 << 20);
        try (SegmentedJournal journal =
                JournalFixture.open(
                        WATERMARK,
                        disk,
                        new SimClock(0),
                        new SplittableRandom(1),
                        new TreeMap<>())) {
            journal.release(1, appendAndSync(journal, 500));
            appendAndSync(journal, 20);

            leaveFree(disk, 512 << 10);
            journal.checkFreeSpace();
            assertThat(journal.isFull()).isTrue();
            assertThat(spares(disk)).isEqualTo(6);

            leaveFree(disk, (1 << 20) - (100 << 10));
            assertThat(journal.isFull()).isFalse();
            assertThat(spares(disk)).isEqualTo(4);
        }
    }

    private static long spares(SimDisk disk) {
        return disk.list(Segment.DIRECTORY).stream()
                .filter(name -> name.startsWith(Segment.SPARE_PREFIX))
                .count();
    }

    @Test
    void jobThatReleasesTheJournalMayUseAsMuchOfTheReserve() throws IOException {
        SimDisk disk = new SimDisk(4 << 20);
        try (SegmentedJournal journal =
                JournalFixture.open(
                        WATERMARK,
                        disk,
                        new SimClock(0),
                        new SplittableRandom(1),
                        new TreeMap<>())) {
            assertThat(journal.hasRoomToRelease(0)).isTrue();

            leaveFree(disk, 700 << 10);
            journal.checkFreeSpace();
            assertThat(journal.hasRoomToRelease(300 << 10)).isFalse();
            assertThat(journal.hasRoomToRelease(400 << 10)).isTrue();

            leaveFree(disk, 100 << 10);
            assertThat(journal.hasRoomToRelease(2 << 20))
                    .as("with less than two segments")
                    .isFalse();
        }
    }
}
