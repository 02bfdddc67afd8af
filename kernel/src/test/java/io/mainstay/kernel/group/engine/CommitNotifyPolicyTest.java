package io.mainstay.kernel.group.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.GroupKind;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Tests when a follower that serves reads accepts a delayed commit notification.
class CommitNotifyPolicyTest {

    private final CommitNotifyPolicy policy = new CommitNotifyPolicy(GroupKind.SERVICES);
    private long end;
    private long now;

    private boolean delaysAfterBatch(int apartMs) {
        now += TimeUnit.MILLISECONDS.toNanos(apartMs);
        return policy.maxDelayMs(++end, true, now) > 0;
    }

    private long countDelays(int batches, int apartMs) {
        return IntStream.range(0, batches).filter(_ -> delaysAfterBatch(apartMs)).count();
    }

    @Test
    void sporadicCommitsAreNotifiedImmediately() {
        assertThat(countDelays(1_000, 10)).isZero();
    }

    @Test
    void backToBackBatchesPiggybackTheNotification() {
        assertThat(countDelays(1_000, 1)).isGreaterThan(950);
        assertThat(policy.maxDelayMs(++end, false, now)).as("for a command of its own").isZero();
        assertThat(delaysAfterBatch(1)).isTrue();
    }

    @Test
    void fewBatchesAreDelayedWhenEachDependsOnTheNotification() {
        int late = 0;
        for (int i = 0; i < 1_000; i++) {
            late += delaysAfterBatch(1) ? 1 : 0;
            policy.maxDelayMs(end, false, now);
        }
        assertThat(late).isBetween(1, 40);
    }
}
