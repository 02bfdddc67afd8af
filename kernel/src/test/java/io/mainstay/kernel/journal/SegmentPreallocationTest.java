package io.mainstay.kernel.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.ForwardingDisk;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Segments are preallocated concurrently with syncs, which wait only if preallocation is far
/// behind.
class SegmentPreallocationTest {

    private static final JournalConfig CONFIG = new JournalConfig(8 << 20, 0);

    private final SimClock clock = new SimClock(0);
    private final AtomicInteger preallocationRequests = new AtomicInteger();
    private final CountingDisk disk = new CountingDisk();
    private SegmentedJournal journal;
    private int appended;

    @BeforeEach
    void open() throws IOException {
        journal =
                JournalFixture.open(CONFIG, disk, clock, new SplittableRandom(1), new TreeMap<>());
        journal.enableAsyncPreallocation(preallocationRequests::incrementAndGet);
    }

    private void appendAndSync(int bytes) throws IOException {
        clock.advance(Duration.ofSeconds(1));
        appended++;
        journal.append(
                RecordType.BATCH, 1, appended, appended, 1, ByteBuffer.allocate(bytes), false);
        journal.flush();
        journal.sync();
    }

    @Test
    void syncLeavesPreallocationToTheBackgroundThread() throws IOException {
        for (int i = 0; i < 20; i++) {
            appendAndSync(100);
        }
        assertThat(journal.stats().spareSegments()).isZero();
        assertThat(preallocationRequests).hasPositiveValue();
        for (int i = 0; i < 20; i++) {
            appendAndSync(100);
            journal.preallocate();
        }
        assertThat(journal.stats().spareSegments()).isEqualTo(2);
        journal.close();
    }

    @Test
    void syncWaitsIfPreallocationIsFarBehind() throws IOException {
        for (int i = 0; i < 6; i++) {
            appendAndSync(1 << 20);
        }
        assertThat(journal.stats().spareSegments()).describedAs("nobody made any").isPositive();
        journal.close();
    }

    @Test
    void filesAreNotZeroFilledWhileSyncsAreLarge() throws IOException {
        for (int i = 0; i < 40; i++) {
            appendAndSync(1 << 20);
            journal.preallocate();
        }
        long before = disk.spareBytes;
        for (int i = 0; i < 40; i++) {
            appendAndSync(1 << 20);
            journal.preallocate();
        }
        assertThat(disk.spareBytes).isEqualTo(before);

        for (int i = 0; i < 100; i++) {
            appendAndSync(100);
            journal.preallocate();
        }
        assertThat(disk.spareBytes)
                .describedAs("both are filled, one after the other")
                .isEqualTo(before + 2L * CONFIG.segmentBytes());
        assertThat(journal.stats().spareSegments()).isEqualTo(2);
        journal.close();
    }

    /// Counts the bytes written to spare files, except for segment headers.
    private static final class CountingDisk extends ForwardingDisk {

        private long spareBytes;

        CountingDisk() {
            super(new SimDisk(1L << 30));
        }

        @Override
        public File open(String name, boolean create) throws IOException {
            boolean isSpare = name.startsWith(Segment.DIRECTORY + "/" + Segment.SPARE_PREFIX);
            return new ForwardingFile(super.open(name, create)) {
                private boolean used = !isSpare;

                @Override
                public void write(ByteBuffer source, long position) throws IOException {
                    used |= source.remaining() == Segment.FILE_HEADER_BYTES;
                    spareBytes += used ? 0 : source.remaining();
                    super.write(source, position);
                }
            };
        }
    }
}
