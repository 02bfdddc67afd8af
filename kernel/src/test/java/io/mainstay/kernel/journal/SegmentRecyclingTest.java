package io.mainstay.kernel.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.Disk;
import io.mainstay.platform.sim.ForwardingDisk;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Tests recycled files, which are no longer in the page cache and may be too many.
class SegmentRecyclingTest {

    private static final int PAGE = 4096;

    private final SimDisk disk = new SimDisk(1L << 30);
    private final SimClock clock = new SimClock(0);
    private int appended;

    private SegmentedJournal open(int segmentBytes, Disk on) throws IOException {
        return JournalFixture.open(
                new JournalConfig(segmentBytes, 0),
                on,
                clock,
                new SplittableRandom(1),
                new TreeMap<>());
    }

    private long appendAndSync(Journal journal, int bytes) throws IOException {
        clock.advance(Duration.ofSeconds(1));
        appended++;
        long end =
                journal.append(
                        RecordType.BATCH,
                        1,
                        appended,
                        appended,
                        1,
                        ByteBuffer.allocate(bytes),
                        false);
        journal.flush();
        journal.sync();
        return end;
    }

    /// A partial write to an uncached page waits for the disk to read that page.
    @Test
    void firstWriteToAPageCoversTheWholePage() throws IOException {
        List<long[]> writes = new ArrayList<>();
        try (SegmentedJournal journal = open(8 << 20, new RecordingDisk(disk, writes))) {
            writes.clear();
            for (int i = 0; i < 200; i++) {
                appendAndSync(journal, 37 * i);
            }
        }
        assertThat(writes).hasSizeGreaterThan(200);
        long whole = 0;
        for (long[] write : writes) {
            long end = write[0] + write[1];
            assertThat(end <= whole || end % PAGE == 0)
                    .describedAs("bytes %d to %d, whole below %d", write[0], end, whole)
                    .isTrue();
            whole = Math.max(whole, end);
        }
    }

    @Test
    void surplusFilesAreDeletedGradually() throws IOException {
        try (SegmentedJournal journal = open(64 << 10, disk)) {
            long end = 0;
            for (int i = 0; i < 20; i++) {
                end = appendAndSync(journal, 60 << 10);
            }
            journal.release(1, end);
            int before = disk.list(Segment.DIRECTORY).size();
            for (int i = 0; i < 30; i++) {
                appendAndSync(journal, 10);
            }
            assertThat(disk.list(Segment.DIRECTORY).size()).isLessThan(before - 10);
            assertThat(journal.stats().spareSegments()).isBetween(2, 6);
        }
    }

    /// Records the writes to the active segment, except for its header.
    private static final class RecordingDisk extends ForwardingDisk {
        private final List<long[]> writes;

        RecordingDisk(SimDisk disk, List<long[]> writes) {
            super(disk);
            this.writes = writes;
        }

        @Override
        public File open(String name, boolean create) throws IOException {
            boolean first = name.endsWith("spare-1" + Segment.SUFFIX);
            return new ForwardingFile(super.open(name, create)) {
                @Override
                public void write(ByteBuffer source, long position) throws IOException {
                    if (first) {
                        writes.add(new long[] {position, source.remaining()});
                    }
                    super.write(source, position);
                }
            };
        }
    }
}
