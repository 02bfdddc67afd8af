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
            new ReaderOffsets(10, "").apply(new Commit(0, 50, A, List.of(A, B)), 7);

    @Test
    void groupOffsetIsThatOfTheSlowestActiveReader() {
        assertThat(split).isEqualTo(new ReaderOffsets(10, "r-1:50:7;r3:10:7;"));
        assertThat(split.apply(new Commit(0, 60, B, List.of(A, B)), 8).offset()).isEqualTo(50);
        assertThat(split.apply(new Commit(0, 20, A, List.of(A, B)), 8).position().of(A))
                .isEqualTo(50);
    }

    @Test
    void absentReaderKeepsItsPositionForAnHour() {
        Commit alone = new Commit(0, 70, A, List.of());

        assertThat(split.apply(alone, 7 + ReaderOffsets.RETENTION_MS).position().byReader())
                .isEqualTo(Map.of(A, 70L, B, 10L));
        assertThat(split.apply(alone, 8 + ReaderOffsets.RETENTION_MS))
                .isEqualTo(new ReaderOffsets(70, ""));
    }

    @Test
    void resetReplacesAllPositions() {
        assertThat(split.apply(Commit.of(0, 5), 8)).isEqualTo(new ReaderOffsets(5, ""));
    }
}
