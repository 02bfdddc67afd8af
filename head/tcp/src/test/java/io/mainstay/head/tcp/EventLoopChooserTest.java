package io.mainstay.head.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;

class EventLoopChooserTest {

    /// Returns the number of sockets assigned to each loop.
    private static int[] spread(int initialLoops, int totalLoops, int sockets) {
        EventExecutor[] loops = new EventExecutor[totalLoops];
        Arrays.setAll(loops, _ -> new DefaultEventExecutor());
        int[] counts = new int[totalLoops];
        var chooser =
                new EventLoopChooser(initialLoops, () -> Arrays.stream(counts).sum())
                        .newChooser(loops);
        for (int i = 0; i < sockets; i++) {
            counts[List.of(loops).indexOf(chooser.next())]++;
        }
        return counts;
    }

    @Test
    void fewSocketsShareTheFirstLoops() {
        assertThat(spread(2, 4, 1_000)).containsExactly(500, 500, 0, 0);
    }

    @Test
    void manySocketsAreSpreadEvenly() {
        assertThat(spread(2, 4, 10_000)).containsOnly(2_500);
        assertThat(spread(1, 3, 3_000)).containsOnly(1_000);
        assertThat(spread(2, 2, 10_000)).containsOnly(5_000);
    }
}
