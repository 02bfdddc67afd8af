package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

class TimelineTest {

    private final AtomicLong count = new AtomicLong();
    private final ProgressTracker lane = new ProgressTracker("a < b", 100, count::get);

    /// Records a success at each of these times.
    private void succeed(long... times) {
        for (long at : times) {
            count.incrementAndGet();
            lane.sample(at);
        }
    }

    @Test
    void aGapIsATimeWithoutSuccess() {
        succeed(10, 50, 120);
        lane.sample(400);
        succeed(1_120, 1_200);
        lane.finish(5_000);
        assertThat(lane.gaps())
                .containsExactly(
                        new ProgressTracker.Gap(120, 1_120), new ProgressTracker.Gap(1_200, 5_000));
    }

    @Test
    void thePageShowsFaultsAndGapsWhereTheyWere() {
        succeed(10, 60_000, 60_050, 62_550, 62_600);
        lane.finish(62_650);
        String page =
                new TimelinePage(
                                "two faults",
                                180_000,
                                List.of(
                                        new FaultTimeline.FaultEvent("KILL", 60_100, 70_000),
                                        new FaultTimeline.FaultEvent("LONG_PAUSE", 90_000, 99_000)),
                                List.of(lane))
                        .html();
        assertThat(page)
                .contains("a &lt; b", "long pause (LP)", "<title>kill, 9.9 s</title>")
                .contains("<td>kill (K)</td><td>1</td><td>2.5 s, 2.5 s</td>")
                .contains("<td>long pause (LP)</td><td>1</td><td>0 s, 0 s</td>")
                .doesNotContain("a < b");
        assertThat(page.split("<svg")).as("one line of three minutes").hasSize(2);
    }
}
