package io.mainstay.kernel.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.platform.sim.SimObjectStore;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

class RestoreWindowTest {
    private static final int NO_BASE = -1;

    private final SimObjectStore store = new SimObjectStore(new SplittableRandom(1));
    private final LogArchive archive = new LogArchive(store, "c");

    /// Writes one point for each second from 0, with the number of the point that precedes its base.
    private static void write(LogArchive to, int... bases) throws IOException {
        for (int number = 0; number < bases.length; number++) {
            to.write(
                    new ArchivePoint(
                            to.cluster(),
                            new PointId(1, number),
                            number == 0 ? PointId.NONE : new PointId(1, number - 1),
                            new PointId(1, 0),
                            new ArchivePoint.Cut(
                                    number * 1_000L, Map.of(), List.of(), "", 1, "d", 1, false),
                            List.of(),
                            bases[number] == NO_BASE
                                    ? null
                                    : new ArchivePoint.Base(new PointId(1, bases[number]), 0, 1),
                            0));
        }
    }

    private long numberAt(long timeMs) throws IOException {
        return new RestoreWindow(archive).at(Instant.ofEpochMilli(timeMs)).id().number();
    }

    private String keyOf(String cluster, int number) {
        return store.keys("archive/" + cluster + "/points/" + new PointId(1, number).key())
                .getFirst();
    }

    @Test
    void choosesTheLastPointAtOrBeforeATimeWithinARange() throws IOException {
        write(archive, NO_BASE, 0, 0, NO_BASE, 3, 3);
        assertThat(List.of(numberAt(1_000), numberAt(1_999), numberAt(2_000), numberAt(4_500)))
                .containsExactly(1L, 1L, 2L, 4L);
        for (long outside : List.of(999L, 2_001L, 3_999L, 5_001L)) {
            assertThatThrownBy(() -> numberAt(outside)).hasMessageContaining("outside the restore");
        }
    }

    @Test
    void missingPointIsNotReplacedByAnEarlierOne() throws IOException {
        write(archive, NO_BASE, 0, 0, 0);
        store.delete(keyOf("c", 2));
        assertThatThrownBy(() -> numberAt(2_500)).hasMessageContaining("has a gap");
    }

    @Test
    void pointOfAnotherClusterAndEveryFlippedByteAreRejected() throws IOException {
        write(archive, NO_BASE, 0);
        write(new LogArchive(store, "x"), NO_BASE, 0);
        String key = keyOf("c", 1);
        int bytes = archive.pointsAfter(new PointId(1, 0)).getFirst().bytes();
        byte[] intact = store.get(key, 0, bytes);
        store.put(key, store.get(keyOf("x", 1), 0, bytes));
        assertThatThrownBy(() -> numberAt(1_000)).hasMessageContaining("is foreign");
        for (int at = 0; at < bytes; at++) {
            byte[] corrupt = intact.clone();
            corrupt[at] ^= 0x10;
            store.put(key, corrupt);
            assertThatThrownBy(() -> numberAt(1_000)).hasMessageContaining("is corrupt");
        }
    }

    @Test
    void pruningKeepsTheBaseOfTheWindowsFirstPointAndOfTheNewest() throws IOException {
        write(archive, NO_BASE, 0, 0, 0, 2, 2, 2, 5);
        new RestoreWindow(archive).pruneBefore(3_999);
        assertThat(numberAt(1_000)).isOne();
        new RestoreWindow(archive).pruneBefore(6_500);
        assertThat(new RestoreWindow(archive).ranges().getFirst().from().toEpochMilli())
                .isEqualTo(4_000);
        new RestoreWindow(archive).pruneBefore(Long.MAX_VALUE);
        assertThat(store.keys("archive/c/points/")).hasSize(3);
        assertThat(new RestoreWindow(archive).latest().id().number()).isEqualTo(7);
    }
}
