package io.mainstay.messaging.queue.flow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Tests when lagging consumers throttle publishers, in virtual time. Publishers and consumers are
/// modeled as messages per millisecond.
class PublisherThrottleTest {

    private final ConsumerLagDetector detector = new ConsumerLagDetector();
    private long now = 1_000_000;
    private long ready;
    private long acked;

    /// @return the number of milliseconds in which the consumers were lagging
    private int run(int ms, int published, int consumed) {
        int laggingMs = 0;
        for (int i = 0; i < ms; i++) {
            now++;
            ready += published;
            long taken = Math.min(ready, consumed);
            ready -= taken;
            acked += taken;
            laggingMs += detector.update(now, ready, acked) ? 1 : 0;
        }
        return laggingMs;
    }

    @Test
    void fastConsumersThatLagThrottlePublishers() {
        assertThat(run(1_000, 40, 40)).isZero();
        assertThat(run(200, 60, 30)).isGreaterThan(150);
        // Throttling stops once the consumers catch up.
        run(400, 0, 30);
        assertThat(run(100, 30, 30)).isZero();
    }

    @Test
    void backlogOfSlowConsumersDoesNotThrottle() {
        run(100, 20, 1);
        assertThat(run(5_000, 20, 1)).isZero();
    }

    @Test
    void queueWithoutConsumersDoesNotThrottle() {
        assertThat(run(5_000, 60, 0)).isZero();
    }

    @Test
    void existingBacklogDoesNotThrottleUntilNearlyDrained() {
        run(5_000, 60, 0);
        assertThat(run(1_000, 20, 30)).isZero();
    }

    @Test
    void publisherIsThrottledAtMostHalfTheTime() {
        ThrottledQueues throttledQueues = new ThrottledQueues();
        PublisherThrottle throttle = new PublisherThrottle(throttledQueues);
        throttledQueues.set(7, true);
        int throttledMs = 0;
        for (int i = 0; i < 1_000; i++) {
            now++;
            throttle.onPublish(7);
            throttledMs += throttle.isThrottled(now) ? 1 : 0;
        }
        assertThat(throttledMs).isBetween(480, 520);
    }

    @Test
    void publisherResumesWhenConsumersCatchUp() {
        ThrottledQueues throttledQueues = new ThrottledQueues();
        PublisherThrottle throttle = new PublisherThrottle(throttledQueues);
        throttledQueues.set(7, true);
        throttledQueues.set(8, true);
        throttle.onPublish(7);
        assertThat(throttle.isThrottled(now)).isTrue();
        throttledQueues.set(7, false);
        assertThat(throttle.isThrottled(now + 1)).isFalse();
        // A publisher to another queue is not throttled.
        throttle.onPublish(9);
        assertThat(throttle.isThrottled(now + 2)).isFalse();
    }
}
