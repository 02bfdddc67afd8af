package io.mainstay.testkit;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/// Polls until a condition holds, for tests and the demo. Deadlines assume an idle machine. The
/// system property `mainstay.patience` multiplies them, so that tests do not fail on a busy one.
public final class Conditions {
    /// Short enough to time a condition to a few hundredths of a second.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// In tests, a long wait backs off to this interval and leaves the CPU to what it waits for.
    private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(100);

    private static final int TIMEOUT_FACTOR = Integer.getInteger("mainstay.patience", 1);

    private Conditions() {}

    /// Polls for a value. An exception counts as "not yet" and is reported at the deadline.
    @FunctionalInterface
    public interface Probe<T> {
        @Nullable T poll() throws Exception;
    }

    /// A condition whose check may throw.
    @FunctionalInterface
    public interface Condition {
        boolean isMet() throws Exception;
    }

    /// Waits until `condition` holds and returns how long that took.
    ///
    /// @throws AssertionError after the deadline, with `description` and the last exception
    public static Duration await(String description, Duration deadline, Condition condition) {
        long start = System.nanoTime();
        awaitValue(description, deadline, () -> condition.isMet() ? Boolean.TRUE : null);
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /// Waits until `probe` returns a non-null value, and returns that value.
    ///
    /// @throws AssertionError after the deadline, with `description` and the last exception
    public static <T> T awaitValue(String description, Duration deadline, Probe<T> probe) {
        long start = System.nanoTime();
        Duration timeout = deadline.multipliedBy(TIMEOUT_FACTOR);
        while (true) {
            Exception failure = null;
            try {
                T result = probe.poll();
                if (result != null) {
                    return result;
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("Interrupted while waiting for " + description, e);
            } catch (Exception e) {
                failure = e;
            }
            if (System.nanoTime() - start > timeout.toNanos()) {
                throw new AssertionError(
                        "Condition not met within " + timeout.toMillis() + " ms: " + description,
                        failure);
            }
            pause(pollInterval(System.nanoTime() - start));
        }
    }

    /// The demo and the benchmarks measure their waits, so they poll at a fixed interval.
    private static Duration pollInterval(long waitedNanos) {
        if (TIMEOUT_FACTOR == 1) {
            return POLL_INTERVAL;
        }
        return Duration.ofNanos(
                Math.clamp(waitedNanos / 10, POLL_INTERVAL.toNanos(), MAX_POLL_INTERVAL.toNanos()));
    }

    private static void pause(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("Interrupted while waiting", e);
        }
    }
}
