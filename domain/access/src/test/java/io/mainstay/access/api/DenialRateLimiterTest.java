package io.mainstay.access.api;

import static io.mainstay.access.api.DenialRateLimiter.MAX_PER_USER;
import static io.mainstay.access.api.DenialRateLimiter.MAX_TOTAL;
import static io.mainstay.access.api.DenialRateLimiter.WINDOW_NANOS;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

class DenialRateLimiterTest {

    private final List<Long> reported = new ArrayList<>();
    private final DenialRateLimiter limiter = new DenialRateLimiter(reported::add);

    private long recorded(int denials, IntFunction<String> user, long nowNanos) {
        return IntStream.range(0, denials)
                .filter(i -> limiter.tryAcquire(user.apply(i), nowNanos))
                .count();
    }

    @Test
    void oneUserCannotHideTheDenialsOfAnother() {
        assertThat(recorded(10_000, _ -> "noisy", 0)).isEqualTo(MAX_PER_USER);
        assertThat(recorded(1, _ -> "quiet", 0)).isEqualTo(1);
    }

    @Test
    void theNextWindowReportsHowManyWereSuppressed() {
        assertThat(recorded(MAX_TOTAL + 7, i -> "user-" + i, -5)).isEqualTo(MAX_TOTAL);
        assertThat(recorded(1, _ -> "late", WINDOW_NANOS - 6)).isZero();
        assertThat(reported).isEmpty();

        assertThat(recorded(2, _ -> "late", WINDOW_NANOS - 5)).isEqualTo(2);
        assertThat(reported).containsExactly(8L);
    }
}
