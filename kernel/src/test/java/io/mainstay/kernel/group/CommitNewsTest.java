package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// When a follower whose clients read from it does without the news of a commit.
class CommitNewsTest {

    private final CommitNews news = new CommitNews(GroupKind.SERVICES);
    private long end;
    private long now;

    private boolean waitsAfterBatch(int apartMs) {
        now += TimeUnit.MILLISECONDS.toNanos(apartMs);
        return news.untoldMs(++end, true, now) > 0;
    }

    private long waits(int batches, int apartMs) {
        return IntStream.range(0, batches).filter(_ -> waitsAfterBatch(apartMs)).count();
    }

    @Test
    void changesThatComeNowAndThenAreToldAtOnce() {
        assertThat(waits(1_000, 10)).isZero();
    }

    @Test
    void whileBatchFollowsBatchTheNextOneTells() {
        assertThat(waits(1_000, 1)).isGreaterThan(950);
        assertThat(news.untoldMs(++end, false, now)).as("for a command of its own").isZero();
        assertThat(waitsAfterBatch(1)).isTrue();
    }

    @Test
    void whereBatchesWaitForTheNewsFewAreLate() {
        int late = 0;
        for (int i = 0; i < 1_000; i++) {
            late += waitsAfterBatch(1) ? 1 : 0;
            news.untoldMs(end, false, now);
        }
        assertThat(late).isBetween(1, 40);
    }
}
