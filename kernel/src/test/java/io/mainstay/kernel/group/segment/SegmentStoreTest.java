package io.mainstay.kernel.group.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.group.QuietLog;
import io.mainstay.platform.Disk;
import io.mainstay.platform.sim.ForwardingDisk;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;

/// Tests the files of sealed segments under crashes and corruption.
class SegmentStoreTest {
    private static final int BYTES = 20;

    private static SegmentStore open(Disk disk) throws IOException {
        return new SegmentStores(disk, _ -> {}).open(1);
    }

    private static ByteBuffer payload(long address) {
        byte[] bytes = new byte[BYTES];
        new SplittableRandom(address).nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    /// Writes a payload at every multiple of 100 in the range, in two classes.
    private static SegmentBatch batch(SegmentStore store, long from, long to) throws IOException {
        SegmentBatch batch = store.newBatch();
        for (long address = from; address < to; address += 100) {
            batch.add(address % 200, address, payload(address));
        }
        batch.finish();
        return batch;
    }

    /// Fails every change of a directory after a number of them, as if the process had died.
    private static final class DyingDisk extends ForwardingDisk {
        private int changes;

        DyingDisk(Disk disk, int changes) {
            super(disk);
            this.changes = changes;
        }

        private void change() throws IOException {
            if (--changes < 0) {
                throw new IOException("dead");
            }
        }

        @Override
        public void rename(String from, String to) throws IOException {
            change();
            super.rename(from, to);
        }

        @Override
        public void delete(String name) throws IOException {
            change();
            super.delete(name);
        }

        @Override
        public void syncDirectory(String directory) throws IOException {
            change();
            super.syncDirectory(directory);
        }
    }

    @Test
    void fullDiskThatReportsFreeBlocksLosesOnlySegmentsWithoutLivePayloads() throws IOException {
        SimDisk disk = new SimDisk(1 << 20);
        SegmentStore store =
                open(
                        new ForwardingDisk(disk) {
                            @Override
                            public long usableBytes() throws IOException {
                                return super.usableBytes() + (20 << 10);
                            }
                        });
        store.append(batch(store, 0, 4_000), 0, 4_000);
        List<SealedSegment> old = store.segments();
        store.append(batch(store, 4_000, 4_100), 4_000, 4_100);
        SegmentBatch compacted = batch(store, 0, 100);
        disk.setUsedByOthers(disk.usableBytes());

        assertThatThrownBy(() -> store.replace(old, compacted)).isInstanceOf(IOException.class);
        assertThat(store.read(0, BYTES)).isEqualTo(payload(0));

        store.replace(old, batch(store, 0, 0));
        disk.powerCut(new SplittableRandom(1));
        SegmentStore reopened = open(disk);
        assertThat(reopened.segments()).hasSize(1);
        assertThat(reopened.read(4_000, BYTES)).isEqualTo(payload(4_000));
    }

    @Test
    void powerCutAtEveryStepKeepsWhatWasCommittedOrSeen() throws IOException {
        for (int seed = 0; seed < 1_000; seed++) {
            SimDisk disk = new SimDisk(1 << 20);
            SegmentStore store = open(new DyingDisk(disk, seed / 40));
            try {
                store.append(batch(store, 0, 400), 0, 400);
                store.append(batch(store, 400, 800), 400, 800);
                store.replace(store.segments(), batch(store, 0, 800));
            } catch (IOException e) {
                assertThat(e).hasMessage("dead");
            }
            long seen = seed % 2 == 0 ? store.sealedEnd() : open(disk).sealedEnd();
            disk.powerCut(new SplittableRandom(seed));

            SegmentStore reopened = open(disk);
            assertThat(reopened.sealedEnd()).isGreaterThanOrEqualTo(seen);
            for (long address = 0; address < reopened.sealedEnd(); address += 100) {
                assertThat(reopened.read(address, BYTES)).isEqualTo(payload(address));
            }
            assertThat(disk.list("segments/1"))
                    .hasSizeLessThanOrEqualTo(reopened.segments().size() + 1);
        }
    }

    @Test
    void anyCorruptByteIsFoundAndLosesAtMostTwoPayloads() throws IOException {
        SimDisk intact = filled();
        for (String name : List.of("segments/1/1.sealed", "segments/1/manifest")) {
            for (int at = 0; at < intact.content(name).length; at++) {
                SimDisk disk = intact.copy();
                byte[] bytes = disk.content(name);
                bytes[at] ^= (byte) (1 << at % 8);
                disk.replace(name, bytes);
                int corruptSegments = name.endsWith("manifest") ? 0 : 1;
                assertThat(new SegmentDirectory(disk, 1).verify()).hasSize(corruptSegments);
                assertThat(countUnreadable(disk)).isLessThanOrEqualTo(2 * corruptSegments);
            }
        }
    }

    @Test
    void missingFilesAreNotTakenForReleasedPayloads() throws IOException {
        SimDisk disk = filled();
        disk.delete("segments/1/1.sealed");
        assertThat(countUnreadable(disk)).isEqualTo(4);

        disk.delete("segments/1/manifest");
        assertThatThrownBy(() -> open(disk)).hasMessageContaining("segments/1/manifest");
        assertThat(disk.exists("segments/1/2.sealed")).isTrue();

        disk.delete("segments/1/2.sealed");
        assertThatThrownBy(() -> open(disk)).hasMessageContaining("segments/1/manifest");
    }

    @Test
    void readsPartsOfPayloadsAndRejectsAnOutdatedAppend() throws IOException {
        SegmentStore store = open(filled());
        assertThat(store.read(305, 10)).isEqualTo(payload(300).slice(5, 10));
        assertThat(store.read(315, 10)).isNull();
        assertThatThrownBy(() -> store.append(batch(store, 400, 900), 400, 900))
                .isInstanceOf(IOException.class);
        assertThat(store.sealedEnd()).isEqualTo(800);
    }

    private static SimDisk filled() throws IOException {
        SimDisk disk = new SimDisk(1 << 20);
        SegmentStore store = open(disk);
        store.append(batch(store, 0, 800), 0, 800);
        return disk;
    }

    private static int countUnreadable(Disk disk) throws IOException {
        SegmentStore store = open(disk);
        int unreadable = 0;
        try (QuietLog quiet = new QuietLog()) {
            for (long address = 0; address < 800; address += 100) {
                try {
                    assertThat(store.read(address, BYTES)).isEqualTo(payload(address));
                } catch (IOException corrupt) {
                    unreadable++;
                }
            }
        }
        return unreadable;
    }
}
