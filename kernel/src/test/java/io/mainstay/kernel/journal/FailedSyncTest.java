package io.mainstay.kernel.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.journal.Journal.JournalFailedException;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.TreeMap;

/// After a failed sync, the page cache serves bytes that the disk does not have, even to the next
/// process, until a reboot.
class FailedSyncTest {

    private static final int SEEDS = Boolean.getBoolean("mainstay.long") ? 2_000 : 50;

    /// The restart that the error message recommends acknowledges new records on top of those
    /// bytes.
    @Test
    void restartMakesRecoveredRecordsDurable() throws IOException {
        JournalFixture fixture = new JournalFixture(new SimDisk(1L << 30), 1);
        fixture.append(1, 5_000);
        fixture.sync();
        fixture.append(1, 5_000);
        fixture.journal.flush();
        fixture.disk.failNextSync();
        assertThatThrownBy(fixture.journal::sync).isInstanceOf(JournalFailedException.class);
        fixture.disk.killProcess();

        fixture.journal = JournalFixture.open(fixture.disk, fixture.random, new TreeMap<>());
        fixture.append(1, 5_000);
        fixture.sync();
        fixture.disk.powerCut(fixture.random);

        TreeMap<Long, byte[]> replayed = new TreeMap<>();
        JournalFixture.open(fixture.disk, fixture.random, replayed).close();
        assertThat(replayed.keySet()).isEqualTo(fixture.written.keySet());
    }

    /// Injects sync failures at run time and at startup, process crashes and power failures, in any
    /// order. Synced data must survive, and a startup must succeed unless the disk fails during it.
    @Test
    void syncedRecordsSurviveAnySequenceOfFailures() throws IOException {
        int failures = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            JournalFixture fixture = new JournalFixture(new SimDisk(1L << 30), seed);
            for (int life = 0; life < 6; life++) {
                failures += work(fixture);
                long synced = fixture.journal.synced();
                if (fixture.random.nextBoolean()) {
                    fixture.disk.powerCut(fixture.random);
                } else {
                    fixture.disk.killProcess();
                }
                TreeMap<Long, byte[]> replayed = start(fixture);
                assertThat(JournalFixture.isContiguousSubset(fixture.written, replayed))
                        .describedAs("seed %d: nothing but what was written", seed)
                        .isTrue();
                assertThat(replayed.keySet())
                        .describedAs("seed %d: what was synced", seed)
                        .containsAll(fixture.written.headMap(synced, true).keySet());
                fixture.written.tailMap(fixture.journal.end(), false).clear();
            }
        }
        assertThat(failures).isGreaterThan(SEEDS);
    }

    /// Uses one record size, so that a stale record can directly follow a new one.
    private static int work(JournalFixture fixture) throws IOException {
        int steps = fixture.random.nextInt(40);
        for (int step = 0; step < steps; step++) {
            fixture.append(1, 3_000);
            switch (fixture.random.nextInt(6)) {
                case 0 -> fixture.sync();
                case 1 -> fixture.journal.flush();
                case 2 -> {
                    fixture.journal.flush();
                    fixture.disk.failNextSync();
                    try {
                        fixture.journal.sync();
                    } catch (JournalFailedException e) {
                        return 1;
                    }
                }
                default -> {}
            }
        }
        return 0;
    }

    private static TreeMap<Long, byte[]> start(JournalFixture fixture) throws IOException {
        while (true) {
            TreeMap<Long, byte[]> replayed = new TreeMap<>();
            if (fixture.random.nextInt(3) == 0) {
                fixture.disk.failNextSync();
            }
            try {
                fixture.journal = JournalFixture.open(fixture.disk, fixture.random, replayed);
                return replayed;
            } catch (Journal.CorruptJournalException e) {
                throw e;
            } catch (IOException e) {
                if (fixture.random.nextInt(4) == 0) {
                    fixture.disk.powerCut(fixture.random);
                } else {
                    fixture.disk.killProcess();
                }
            }
        }
    }
}
