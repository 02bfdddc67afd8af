package io.mainstay.platform.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.Threads.Ticker;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

class TickerTest {

    private final Semaphore calls = new Semaphore(0);
    private final AtomicBoolean busy = new AtomicBoolean(true);

    private void awaitCall() throws InterruptedException {
        assertThat(calls.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void wakeUpTriggersAnIdleTask() throws Exception {
        try (Ticker ticker =
                new SystemThreads()
                        .every(
                                "test",
                                Duration.ofMillis(1),
                                Duration.ofHours(1),
                                () -> {
                                    boolean more = busy.get();
                                    calls.release();
                                    return more;
                                })) {
            for (int i = 0; i < 5; i++) {
                awaitCall();
            }
            busy.set(false);
            for (int i = 0; i < 100; i++) {
                ticker.wakeUp();
                calls.drainPermits();
                ticker.wakeUp();
                awaitCall();
            }
        }
    }
}
