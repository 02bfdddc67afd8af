package io.mainstay.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.cluster.Doubts.Talk;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// When a node asks whether it was taken out.
class DoubtsTest {

    private final Doubts doubts = new Doubts();

    /// At which of so many looks node 2 is asked; node 3 talks, and never is.
    private List<Integer> askedAt(int looks, Talk two, boolean hearsLeader) {
        return IntStream.rangeClosed(1, looks)
                .filter(
                        _ -> {
                            List<Integer> asked =
                                    doubts.look(Map.of(2, two, 3, Talk.TALKS), hearsLeader);
                            assertThat(asked).doesNotContain(3);
                            return asked.contains(2);
                        })
                .boxed()
                .toList();
    }

    @Test
    void whoIsSilentIsAskedAtTheStartAndSeldomWhileALeaderIsHeard() {
        assertThat(askedAt(10, Talk.SILENT, false)).containsExactly(1, 5, 10);
        assertThat(askedAt(3, Talk.TALKS, true)).isEmpty();
        assertThat(askedAt(60, Talk.SILENT, true)).containsExactly(30, 60);
    }

    @Test
    void whoRefusesIsAskedAtOnceThoughOthersWhoWereLostLead() {
        assertThat(askedAt(3, Talk.SILENT, true)).containsExactly(1);
        assertThat(askedAt(11, Talk.REFUSES, true)).containsExactly(1, 6, 11);
    }
}
