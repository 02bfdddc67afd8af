package io.mainstay.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;

class BacklogTrendTest {

    /// Feeds one size per second; 0 is an empty backlog.
    private static BacklogTrend<String> after(int windowSeconds, long... sizes) {
        BacklogTrend<String> trend = new BacklogTrend<>(Duration.ofSeconds(windowSeconds));
        for (int i = 0; i < sizes.length; i++) {
            trend.update(sizes[i] == 0 ? Map.of() : Map.of("q", sizes[i]), i * 1_000_000_000L);
        }
        return trend;
    }

    @Test
    void growthCountsAfterAWholeWindow() {
        assertThat(after(3, 1, 2, 3).isGrowing("q")).isFalse();
        assertThat(after(3, 1, 2, 3, 4).isGrowing("q")).isTrue();
        assertThat(after(0, 1, 2, 3, 4).isGrowing("q")).isFalse();
    }

    @Test
    void shrinkingOrEmptyingRestartsTheWindow() {
        assertThat(after(3, 1, 20, 30, 40, 39).isNotShrinking("q")).isFalse();
        assertThat(after(3, 1, 2, 3, 0, 5, 6).isNotShrinking("q")).isFalse();
    }

    @Test
    void dipsBetweenSamplesDoNotHideGrowth() {
        assertThat(after(10, 2, 1, 4, 3, 6, 5, 8, 7, 10, 9, 12).isGrowing("q")).isTrue();
    }

    @Test
    void constantBacklogIsNeitherShrinkingNorGrowing() {
        assertThat(after(3, 7, 7, 7, 7).isNotShrinking("q")).isTrue();
        assertThat(after(3, 7, 7, 7, 7).isGrowing("q")).isFalse();
    }
}
