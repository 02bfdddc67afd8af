package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

class StartupProgressLoggerTest {

    private final BlockingQueue<String> logged = new LinkedBlockingQueue<>();

    /// Returns the next message that contains the text.
    private String next(String text) throws InterruptedException {
        while (true) {
            String message = logged.poll(60, TimeUnit.SECONDS);
            assertThat(message).as("a sentence with '%s'", text).isNotNull();
            if (message.contains(text)) {
                return message;
            }
        }
    }

    @Test
    void logsTheCurrentStepAndItsChanges() throws InterruptedException {
        AtomicInteger left = new AtomicInteger(7);
        try (StartupProgressLogger watch =
                new StartupProgressLogger(Duration.ofMillis(1), logged::add)) {
            watch.step("reading the journal");
            assertThat(next("s: reading the journal")).startsWith("Still starting after ");
            watch.step(() -> "applying the log: " + left.get() + " entries left");
            next("s: applying the log: 7 entries left");
            left.set(3);
            next("s: applying the log: 3 entries left");
        }
    }
}
