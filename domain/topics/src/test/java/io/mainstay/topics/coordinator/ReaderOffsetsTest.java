package io.mainstay.topics.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.api.GroupOffsetStore.Commit;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class ReaderOffsetsTest {
    private static final int A = -1;
    private static final int B = 3;

    private final ReaderOffsets split =
            new ReaderOffsets(10, "").apply(new Commit(0, 50, A, List.of(A, B), List.of()), 7);

    @Test
    void groupOffsetIsThatOfTheSlowestActiveReader() {
        assertThat(split).isEqualTo(new ReaderOffsets(10, "r-1:50:7;r3:10:7;"));
        assertThat(split.apply(new Commit(0, 60, B, List.of(A, B), List.of()), 8).offset())
                .isEqualTo(50);
        assertThat(split.apply(new Commit(0, 20, A, List.of(A, B), List.of()), 8).position().of(A))
                .isEqualTo(50);
    }

    @Test
    void absentReaderKeepsItsPositionForAWeek() {
        Commit alone = new Commit(0, 70, A, List.of(), List.of());

        assertThat(split.apply(alone, 7 + ReaderOffsets.RETENTION_MS).position().byReader())
                .isEqualTo(Map.of(A, 70L, B, 10L));
        assertThat(split.apply(alone, 8 + ReaderOffsets.RETENTION_MS))
                .isEqualTo(new ReaderOffsets(70, ""));
    }

    @Test
    void onlyACoveredReaderLosesItsPositionAfterAnHour() {
        Commit alone = new Commit(0, 70, A, List.of(), List.of());
        ReaderOffsets covered = split.apply(new Commit(0, 50, A, List.of(A, B), List.of(B)), 7);
        long laterMs = 8 + ReaderOffsets.COVERED_RETENTION_MS;

        assertThat(covered.metadata()).isEqualTo("r-1:50:7;c3:10:7;");
        assertThat(covered.apply(alone, laterMs).position().of(B)).isEqualTo(70);
        assertThat(split.apply(alone, laterMs).position().of(B)).isEqualTo(10);
    }

    @Test
    void frequentDeploymentsDropTheOldestPositions() {
        ReaderOffsets offsets = split;
        for (int reader = 10; reader < 500; reader++) {
            offsets =
                    offsets.apply(
                            new Commit(0, 50, reader, List.of(reader - 1, reader), List.of()),
                            reader);
        }

        assertThat(offsets.position().byReader())
                .hasSize(ReaderOffsets.MAX_ABSENT_READERS + 2)
                .containsKeys(497, 498, 499);
    }

    @Test
    void resetMovesAllPositionsAndRanges() {
        ReaderOffsets offsets = split.apply(new Commit(0, 70, 5, List.of(), List.of()), "TAG a", 8);

        assertThat(offsets.apply(Commit.of(0, 20), 9))
                .isEqualTo(new ReaderOffsets(20, "r-1:20:7;r3:20:7;r5:20:8;f5:20:VEFHIGE;"));
        assertThat(new ReaderOffsets(10, "server1:2:3;").resetTo(5))
                .isEqualTo(new ReaderOffsets(5, ""));
    }

    @Test
    void startSetsOnlyAMissingOffset() {
        Commit start = Commit.ofStart(0, 70);

        assertThat(new ReaderOffsets(-1, "").apply(start, 8)).isEqualTo(new ReaderOffsets(70, ""));
        assertThat(split.apply(start, 8)).isEqualTo(split);
    }

    @Test
    void highestQueriedOffsetIsKeptWhileAPositionIsBelowIt() {
        ReaderOffsets queried =
                split.apply(Commit.ofQuery(0, 40), 8).apply(Commit.ofQuery(0, 30), 8);
        ReaderOffsets foreign = new ReaderOffsets(10, "server1");

        assertThat(queried).isEqualTo(new ReaderOffsets(10, "r-1:50:7;r3:10:7;q40;"));
        assertThat(
                        queried.apply(new Commit(0, 39, B, List.of(), List.of()), 8)
                                .position()
                                .queried())
                .isEqualTo(40);
        assertThat(
                        queried.apply(new Commit(0, 40, B, List.of(), List.of()), 8)
                                .position()
                                .queried())
                .isEqualTo(-1);
        assertThat(queried.resetTo(5).position().queried()).isEqualTo(-1);
        assertThat(foreign.apply(Commit.ofQuery(0, 40), 8)).isEqualTo(foreign);
    }

    @Test
    void rangeOfAFilterStartsWhereItCameIntoUse() {
        Commit alone = new Commit(0, 70, 5, List.of(), List.of());
        assertThat(split.apply(alone, "TAG a", 8).metadata())
                .isEqualTo("r-1:50:7;r3:10:7;r5:70:8;f5:70:VEFHIGE;");
        assertThat(split.apply(alone, "a".repeat(4_000), 8).position().consumed()).isEmpty();
        assertThat(new ReaderOffsets(10, "").apply(alone, "TAG a", 8).metadata()).isEmpty();
    }

    @Test
    void rewindMovesTheReadersThatWerePassed() {
        assertThat(split.apply(new Commit(0, 5, A, List.of(), List.of()), 8).position().byReader())
                .isEqualTo(Map.of(A, 5L, B, 5L));
        assertThat(split.apply(new Commit(0, 5, B, List.of(), List.of()), 8).position().byReader())
                .isEqualTo(Map.of(A, 50L, B, 5L));
    }

    @Test
    void lateCommitOfAnotherClientDoesNotExtendARange() {
        ReaderOffsets offsets =
                split.apply(new Commit(0, 70, 5, List.of(), List.of()), "TAG *", 8)
                        .apply(new Commit(0, 10, 2, List.of(), List.of()), 8)
                        .apply(new Commit(0, 80, 5, List.of(), List.of()), "TAG *", 8);

        assertThat(offsets.position().consumed().get(5).from()).isEqualTo(70);
    }
}
