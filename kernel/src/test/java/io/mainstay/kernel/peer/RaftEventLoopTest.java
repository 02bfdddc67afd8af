package io.mainstay.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.real.SystemThreads;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

class RaftEventLoopTest {

    private static final int ITERATIONS = 5_000;

    enum Sockets {
        NONE,
        SOME,
        FROM_THE_MIDDLE_ON,
        CLOSED
    }

    /// A lost wake-up would block for an hour.
    @ParameterizedTest
    @EnumSource
    void driverMissesNoWakeup(Sockets sockets) throws Exception {
        AtomicInteger asked = new AtomicInteger();
        AtomicInteger seen = new AtomicInteger();
        CompletableFuture<Integer> left = new CompletableFuture<>();
        try (RaftEventLoop loop = new RaftEventLoop(new SystemThreads(), "mainstay-driver")) {
            loop.runDriver(
                    () -> {
                        for (seen.set(asked.get());
                                seen.get() < ITERATIONS;
                                seen.set(asked.get())) {
                            loop.poll(TimeUnit.HOURS.toNanos(1));
                        }
                        left.complete(seen.get());
                    });
            long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            for (int turn = 1; turn <= ITERATIONS; turn++) {
                if (turn == 1 && sockets == Sockets.SOME
                        || turn == ITERATIONS / 2 && sockets == Sockets.FROM_THE_MIDDLE_ON) {
                    assertThat(loop.eventLoop().isShuttingDown()).isFalse();
                } else if (turn == 2 && sockets == Sockets.CLOSED) {
                    loop.close();
                }
                asked.set(turn);
                loop.wakeup();
                while (seen.get() < turn && System.nanoTime() - deadline < 0) {
                    Thread.yield();
                }
                assertThat(seen).hasValue(turn);
            }
            assertThat(left.get(1, TimeUnit.MINUTES)).isEqualTo(ITERATIONS);
        }
    }
}
