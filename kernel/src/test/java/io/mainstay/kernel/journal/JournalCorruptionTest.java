package io.mainstay.kernel.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.journal.Journal.CorruptJournalException;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Tests many kinds of corruption: no wrong byte is served, and all corruption below the last sync
/// mark is reported.
class JournalCorruptionTest {

    private static final int SEGMENT_BYTES = JournalFixture.SMALL.segmentBytes();
    private static final int PAGE_BYTES = 4096;

    /// Writes several segments of synced records, then `tail` records that no mark covers.
    private static JournalFixture written(int tail) throws IOException {
        JournalFixture fixture = new JournalFixture(new SimDisk(1L << 30), 1);
        for (int i = 0; i < 150; i++) {
            fixture.append(i % 3, 1 + fixture.random.nextInt(2_000));
            if (i % 5 == 4) {
                fixture.sync();
            }
        }
        for (int i = 0; i < tail; i++) {
            fixture.append(0, 100);
        }
        fixture.journal.flush();
        fixture.disk.killProcess();
        return fixture;
    }

    private static String fileOf(long position) {
        return Segment.nameOf(position / SEGMENT_BYTES);
    }

    /// Opens a corrupt disk. Returns true if the corruption was reported; otherwise all served data
    /// must be correct.
    private static boolean isReported(JournalFixture fixture, SimDisk corrupt) throws IOException {
        VerifyReport report = JournalVerifier.verify(corrupt);
        TreeMap<Long, byte[]> replayed = new TreeMap<>();
        try (SegmentedJournal journal =
                JournalFixture.open(corrupt, new SplittableRandom(2), replayed)) {
            assertThat(JournalFixture.isContiguousSubset(fixture.written, replayed)).isTrue();
            assertThat(replayed.firstKey()).isEqualTo(fixture.written.firstKey());
            assertThat(report.corruptions()).isEmpty();
            for (var entry : replayed.entrySet()) {
                ByteBuffer read = ByteBuffer.allocate(entry.getValue().length);
                journal.read(entry.getKey(), read);
                assertThat(read.array()).isEqualTo(entry.getValue());
            }
            return false;
        } catch (CorruptJournalException reported) {
            assertThat(reported).hasMessageContaining(".seg").hasMessageContaining("position");
            assertThat(report.corruptions()).isNotEmpty();
            return true;
        }
    }

    @Test
    void anyTornTailLeavesOnlyWholeRecords() throws IOException {
        JournalFixture fixture = written(6);
        long end = fixture.written.lastKey();
        byte[] whole = fixture.disk.content(fileOf(end));
        int behind = (int) (end % SEGMENT_BYTES);
        for (int length = behind; length > behind - 800; length--) {
            SimDisk corrupt = fixture.disk.copy();
            byte[] bytes = whole.clone();
            Arrays.fill(bytes, length, bytes.length, (byte) 0);
            corrupt.replace(fileOf(end), bytes);
            assertThat(isReported(fixture, corrupt)).describedAs("cut at %d", length).isFalse();
        }
    }

    /// Segments have a fixed size, so this is not a torn write: the truncated records and marks are
    /// lost.
    @Test
    void truncatedSegmentIsReportedAtAnyLength() throws IOException {
        JournalFixture fixture = written(6);
        for (String name : JournalFiles.segmentNames(fixture.disk).values()) {
            byte[] whole = fixture.disk.content(name);
            for (int length = 0; length < SEGMENT_BYTES; length += 1 + length / 3) {
                SimDisk corrupt = fixture.disk.copy();
                corrupt.replace(name, Arrays.copyOf(whole, length));
                assertThat(isReported(fixture, corrupt))
                        .describedAs("%d of %s", length, name)
                        .isTrue();
            }
        }
    }

    @Test
    void bitFlipsAreReportedBelowTheMarkAndNeverServed() throws IOException {
        JournalFixture fixture = written(6);
        SplittableRandom random = new SplittableRandom(3);
        long mark = JournalVerifier.verify(fixture.disk).durableBelow();
        for (int i = 0; i < 600; i++) {
            long position = random.nextLong(SEGMENT_BYTES, fixture.written.lastKey());
            SimDisk corrupt = fixture.disk.copy();
            byte[] bytes = corrupt.content(fileOf(position));
            int at = (int) (position % SEGMENT_BYTES);
            bytes[at] ^= (byte) (1 << random.nextInt(8));
            corrupt.replace(fileOf(position), bytes);
            boolean isUnused = isUnused(fixture, position);
            if (position < mark && !isUnused) {
                assertThat(isReported(fixture, corrupt))
                        .describedAs("bit at %d", position)
                        .isTrue();
            } else if (!isUnused || position >= mark) {
                isReported(fixture, corrupt);
            }
        }
    }

    /// Whether no record uses this byte: the padding of a file header, or the space after a closed
    /// segment's last record.
    private static boolean isUnused(JournalFixture fixture, long position) throws IOException {
        int at = (int) (position % SEGMENT_BYTES);
        byte[] bytes = fixture.disk.content(fileOf(position));
        boolean zerosToTheEnd = true;
        for (int i = at; i < bytes.length && zerosToTheEnd; i++) {
            zerosToTheEnd = bytes[i] == 0;
        }
        return zerosToTheEnd || (at >= 36 && at < Segment.FILE_HEADER_BYTES);
    }

    @Test
    void zeroedPageIsReported() throws IOException {
        JournalFixture fixture = written(0);
        long mark = JournalVerifier.verify(fixture.disk).durableBelow();
        for (long page = SEGMENT_BYTES; page + PAGE_BYTES < mark; page += PAGE_BYTES) {
            if (isUnused(fixture, page)) {
                continue;
            }
            SimDisk corrupt = fixture.disk.copy();
            byte[] bytes = corrupt.content(fileOf(page));
            int at = (int) (page % SEGMENT_BYTES);
            Arrays.fill(bytes, at, at + PAGE_BYTES, (byte) 0);
            corrupt.replace(fileOf(page), bytes);
            assertThat(isReported(fixture, corrupt)).describedAs("page at %d", page).isTrue();
        }
    }

    @Test
    void duplicatedTailIsServedOnce() throws IOException {
        JournalFixture fixture = written(6);
        long end = fixture.written.lastKey();
        int behind = (int) (end % SEGMENT_BYTES);
        for (int bytes = RecordFormat.ALIGNMENT; bytes < 1_000; bytes += RecordFormat.ALIGNMENT) {
            SimDisk corrupt = fixture.disk.copy();
            byte[] content = corrupt.content(fileOf(end));
            int count = Math.min(bytes, content.length - behind);
            System.arraycopy(content, behind - bytes, content, behind, count);
            corrupt.replace(fileOf(end), content);
            assertThat(isReported(fixture, corrupt)).isFalse();
        }
    }

    @Test
    void anyMissingSegmentIsReported() throws IOException {
        JournalFixture fixture = written(0);
        var names = JournalFiles.segmentNames(fixture.disk);
        assertThat(names).hasSizeGreaterThan(2);
        for (String name : names.values()) {
            SimDisk corrupt = fixture.disk.copy();
            corrupt.delete(name);
            assertThat(isReported(fixture, corrupt)).describedAs(name).isTrue();
        }
        SimDisk empty = fixture.disk.copy();
        for (String name : names.values()) {
            empty.delete(name);
        }
        assertThatThrownBy(
                        () -> JournalFixture.open(empty, new SplittableRandom(2), new TreeMap<>()))
                .isInstanceOf(CorruptJournalException.class)
                .hasMessageContaining("missing");
        assertThat(JournalVerifier.verify(empty).isIntact()).isFalse();
    }

    @Test
    void staleRecordsInRecycledFilesAreIgnored() throws IOException {
        JournalFixture fixture = recycled();
        fixture.disk.killProcess();
        assertThat(JournalFiles.segmentNames(fixture.disk).firstKey()).isGreaterThan(1);
        TreeMap<Long, byte[]> replayed = new TreeMap<>();
        SegmentedJournal journal =
                JournalFixture.open(fixture.disk, new SplittableRandom(5), replayed);
        assertThat(JournalFixture.isContiguousSubset(fixture.written, replayed)).isTrue();
        assertThat(replayed.lastKey()).isEqualTo(fixture.written.lastKey());
        journal.close();
    }

    /// Returns a journal that runs on recycled files.
    private static JournalFixture recycled() throws IOException {
        JournalFixture fixture = new JournalFixture(new SimDisk(1L << 30), 4);
        for (int i = 0; i < 2_000; i++) {
            long end = fixture.append(1, 200);
            if (i % 10 == 9) {
                fixture.sync();
                fixture.journal.release(1, end);
            }
        }
        return fixture;
    }

    @Test
    void staleBytesAreNotATornTailAfterACleanStop() throws IOException {
        JournalFixture fixture = recycled();
        fixture.journal.close();
        assertThat(JournalVerifier.verify(fixture.disk).tailBytes()).isZero();
        try (SegmentedJournal journal =
                JournalFixture.open(fixture.disk, new SplittableRandom(5), new TreeMap<>())) {
            assertThat(journal.stats().bytesCutAtStart()).isZero();
        }
    }

    @Test
    void cleanStopMarkCoversTheLastRecord() throws IOException {
        JournalFixture fixture = new JournalFixture(new SimDisk(1L << 30), 6);
        long end = fixture.append(1, 500);
        fixture.journal.close();
        assertThat(JournalVerifier.verify(fixture.disk).cleanStop()).isTrue();
        byte[] bytes = fixture.disk.content(fileOf(end));
        bytes[(int) (end % SEGMENT_BYTES) - 100] ^= 1;
        fixture.disk.replace(fileOf(end), bytes);
        assertThat(isReported(fixture, fixture.disk)).isTrue();
    }

    @Test
    void readOfCorruptBytesFails() throws IOException {
        JournalFixture fixture = new JournalFixture(new SimDisk(1L << 30), 7);
        long end = fixture.append(1, 500);
        fixture.sync();
        byte[] bytes = fixture.disk.content(fileOf(end));
        bytes[(int) (end % SEGMENT_BYTES) - 100] ^= 1;
        fixture.disk.replace(fileOf(end), bytes);
        assertThatThrownBy(() -> fixture.journal.read(end, ByteBuffer.allocate(500)))
                .isInstanceOf(CorruptJournalException.class)
                .hasMessageContaining(fixture.disk.describe(fileOf(end)));
    }
}
