package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.recovery.ForceNewCluster;
import io.mainstay.platform.Platform;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/// Restores one backup several times, between kills and power cuts. No group may use a term again.
class RestoredTermSimulationTest {
    private static final JournalConfig JOURNAL = new JournalConfig(64 << 10, 0);
    private static final int RESTORES = 3;

    private final SimClock wallClock = new SimClock(1_800_000_000_000L);

    /// The simulation is deterministic, so each call returns a node with the same data.
    private static SteppedNode backup(long seed) throws IOException {
        SteppedNode node = new SteppedNode(new SimDisk(64 << 20), JOURNAL, seed);
        var _ = node.propose(1, seed);
        node.settle();
        return node;
    }

    private static List<Integer> terms(SteppedNode node) {
        return node.groups.hosted().stream()
                .filter(group -> !group.info().kind().isNodeLocal())
                .map(group -> group.status().term())
                .toList();
    }

    /// Returns the highest term that a client has seen.
    private int restartRepeatedly(SteppedNode node, SplittableRandom random) throws IOException {
        for (int left = 1 + random.nextInt(5); left > 0; left--) {
            wallClock.advance(Duration.ofSeconds(2));
            if (random.nextBoolean()) {
                node.kill();
            } else {
                node.powerCut(random.nextLong());
            }
        }
        return terms(node).stream().max(Integer::compare).orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void termsStayAboveThoseOfEveryLostHistory(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        int seen = restartRepeatedly(backup(seed), random);
        for (int i = 0; i < RESTORES; i++) {
            SteppedNode restored = backup(seed);
            restored.close();
            wallClock.advance(Duration.ofSeconds(2));
            Platform platform = new Platform(wallClock, random.split(), restored.disk, null);
            try (Journal journal = SegmentedJournal.open(JOURNAL, platform)) {
                if ((seed + i) % 2 == 0) {
                    ForceNewCluster.runStandalone(platform, journal);
                } else {
                    ForceNewCluster.run(platform, journal, 3);
                }
            }
            restored.powerCut(random.nextLong());
            int lost = seen;
            assertThat(terms(restored)).allSatisfy(term -> assertThat(term).isGreaterThan(lost));
            seen = restartRepeatedly(restored, random);
        }
    }
}
