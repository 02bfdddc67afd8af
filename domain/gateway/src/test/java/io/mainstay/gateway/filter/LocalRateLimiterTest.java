package io.mainstay.gateway.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.Clock;

import org.junit.jupiter.api.Test;

/// Tests the rate limit algorithms in virtual time.
class LocalRateLimiterTest {

    private long nowMs = 1_000;
    private final LocalRateLimiter limits =
            new LocalRateLimiter(
                    new Clock() {
                        @Override
                        public long wallMs() {
                            return nowMs;
                        }

                        @Override
                        public long nanoTime() {
                            return nowMs * 1_000_000;
                        }
                    });

    private long reserveSlot(String key, long rate, long maxWaiting) {
        var decision = limits.take(key, new RateLimit.LeakyBucket(rate, maxWaiting));
        return decision.allowed() ? decision.waitMs() : -1;
    }

    private int countAllowed(int requests) {
        int allowed = 0;
        for (int i = 0; i < requests; i++) {
            allowed +=
                    limits.take("ann", new RateLimit.SlidingWindow(100, 60_000)).allowed() ? 1 : 0;
        }
        return allowed;
    }

    @Test
    void slidingWindowLimitsRequests() {
        nowMs += 45_000;
        assertThat(countAllowed(1)).isEqualTo(1);
        nowMs += 59_000;
        assertThat(countAllowed(200)).as("at the end of a window").isBetween(98, 99);
        nowMs += 2_000;
        assertThat(countAllowed(200)).as("at the beginning of the next one").isLessThan(5);
        nowMs += 29_000;
        assertThat(countAllowed(200)).as("half of it later").isBetween(45, 52);
        nowMs += 120_000;
        assertThat(countAllowed(200)).isEqualTo(100);
        assertThat(limits.take("ann", new RateLimit.SlidingWindow(100, 60_000)).waitMs())
                .isPositive();
        assertThat(limits.take("bob", new RateLimit.SlidingWindow(100, 60_000)).remaining())
                .isEqualTo(99);
    }

    @Test
    void leakyBucketSpacesRequestsEvenly() {
        for (int i = 0; i <= 5; i++) {
            assertThat(reserveSlot("all", 10, 5)).isEqualTo(i * 100L);
        }
        assertThat(reserveSlot("all", 10, 5)).isEqualTo(-1);
        nowMs += 100;
        assertThat(reserveSlot("all", 10, 5)).isEqualTo(500);
        nowMs += 10_000;
        assertThat(reserveSlot("all", 10, 5)).isZero();
    }

    @Test
    void idleLeakyBucketsAreEvictedSoNewCallersGetTheirOwn() {
        int delayed = 0;
        for (int caller = 0; caller < 510_000; caller++) {
            nowMs++;
            delayed += reserveSlot("caller " + caller, 1, 0) == 0 ? 0 : 1;
        }
        assertThat(delayed).isZero();
    }
}
