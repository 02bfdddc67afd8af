package io.mainstay.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.cluster.RemovalProbeSchedule.LinkState;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Tests when a node probes its peers for its own removal.
class RemovalProbeScheduleTest {

    private final RemovalProbeSchedule schedule = new RemovalProbeSchedule();

    /// Returns the ticks at which node 2 is probed. Node 3 is connected and is never probed.
    private List<Integer> probedAt(int ticks, LinkState two, boolean hasLeader) {
        return IntStream.rangeClosed(1, ticks)
                .filter(
                        _ -> {
                            List<Integer> asked =
                                    schedule.peersToProbe(
                                            Map.of(2, two, 3, LinkState.CONNECTED), hasLeader);
                            assertThat(asked).doesNotContain(3);
                            return asked.contains(2);
                        })
                .boxed()
                .toList();
    }

    @Test
    void unreachablePeerIsProbedAtStartupAndRarelyWhileThereIsALeader() {
        assertThat(probedAt(10, LinkState.UNREACHABLE, false)).containsExactly(1, 5, 10);
        assertThat(probedAt(3, LinkState.CONNECTED, true)).isEmpty();
        assertThat(probedAt(60, LinkState.UNREACHABLE, true)).containsExactly(30, 60);
    }

    @Test
    void rejectingPeerIsProbedAtOnceEvenIfThereIsALeader() {
        assertThat(probedAt(3, LinkState.UNREACHABLE, true)).containsExactly(1);
        assertThat(probedAt(11, LinkState.REJECTED, true)).containsExactly(1, 6, 11);
    }
}
