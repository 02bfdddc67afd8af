package io.mainstay.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class SlowNodeDetectorTest {

    private final SlowNodeDetector detector = new SlowNodeDetector(SlowNodeDetector.SLOW_MS);

    private void sample(int seconds, long ownMs, Long... peersMs) {
        for (int i = 0; i < seconds; i++) {
            detector.sample(ownMs, List.of(peersMs));
        }
    }

    @Test
    void oneLongPauseIsNotSlowness() {
        sample(1, 60_000, 1L, 1L);
        sample(1, 400, 1L, 1L);
        sample(10, 1, 1L, 1L);
        assertThat(detector.isSlow()).isFalse();
    }

    @Test
    void noNodeIsSlowIfAllAreOverloaded() {
        sample(10, 900, 300L, 500L);
        assertThat(detector.isSlow()).isFalse();
    }

    @Test
    void majorityOfPeersMustBeFaster() {
        sample(10, 900, 1L, 500L);
        assertThat(detector.isSlow()).isFalse();
        sample(10, 900);
        assertThat(detector.isSlow()).as("without peers").isFalse();
    }

    @Test
    void smallDelaysNeverCount() {
        sample(10, SlowNodeDetector.SLOW_MS - 1, 0L, 0L);
        assertThat(detector.isSlow()).isFalse();
    }

    @Test
    void verdictLastsLongerAfterEachRelapse() {
        sample(3, 400, 2L, 3L);
        assertThat(detector.isSlow()).isTrue();
        assertThat(secondsUntilRecovered()).isEqualTo(2 + SlowNodeDetector.FIRST_HOLD);

        sample(3, 400, 2L, 3L);
        assertThat(secondsUntilRecovered()).isEqualTo(2 + 2 * SlowNodeDetector.FIRST_HOLD);

        sample(3_600, 1, 2L, 3L);
        sample(3, 400, 2L, 3L);
        assertThat(secondsUntilRecovered()).isEqualTo(2 + SlowNodeDetector.FIRST_HOLD);
    }

    private int secondsUntilRecovered() {
        int seconds = 0;
        for (; detector.isSlow(); seconds++) {
            sample(1, 1, 2L, 3L);
        }
        return seconds;
    }
}
