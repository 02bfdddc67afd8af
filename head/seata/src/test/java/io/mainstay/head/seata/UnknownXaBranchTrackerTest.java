package io.mainstay.head.seata;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

class UnknownXaBranchTrackerTest {

    private final AtomicLong nanos = new AtomicLong();
    private final UnknownXaBranchTracker unknown = new UnknownXaBranchTracker(nanos::get);

    private boolean hasWaitedAt(int second, String branch, Object... connections) {
        nanos.set(TimeUnit.SECONDS.toNanos(second));
        return unknown.recordUnknown("xid", branch, List.of(connections));
    }

    @Test
    void slowClientOnOneConnectionDoesNotRestartTheWait() {
        Object connection = new Object();
        assertThat(hasWaitedAt(0, "1", connection)).isFalse();
        assertThat(hasWaitedAt(20, "1", connection)).isFalse();
        assertThat(hasWaitedAt(51, "1", new Object(), connection)).isTrue();
    }

    @Test
    void eachBranchWaitsFromItsFirstResponse() {
        assertThat(hasWaitedAt(600, "1")).isFalse();
        assertThat(hasWaitedAt(615, "1")).isFalse();
        assertThat(hasWaitedAt(629, "1")).isFalse();
        assertThat(hasWaitedAt(630, "1")).isTrue();
        assertThat(hasWaitedAt(630, "2")).isFalse();
    }

    @Test
    void anOutageRestartsTheWait() {
        assertThat(hasWaitedAt(0, "1", "closed")).isFalse();
        assertThat(hasWaitedAt(300, "1", "reopened")).isFalse();
        assertThat(hasWaitedAt(315, "1")).isFalse();
        assertThat(hasWaitedAt(330, "1")).isTrue();
    }
}
