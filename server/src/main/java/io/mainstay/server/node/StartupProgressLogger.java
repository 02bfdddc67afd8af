package io.mainstay.server.node;

import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;
import io.mainstay.platform.real.SystemClock;
import io.mainstay.platform.real.SystemThreads;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Logs the current startup step, so that a starting node is never silent for more than ten
/// seconds. The starting thread sets the step, and a background thread logs it.
final class StartupProgressLogger implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StartupProgressLogger.class);

    private static final Duration LOG_INTERVAL = Duration.ofSeconds(9);

    private final Clock clock = new SystemClock();
    private final long startNanos = clock.nanoTime();
    private final Consumer<String> log;
    private final Threads.Handle task;
    private volatile Supplier<String> step = () -> "initializing";

    /// Logs until it is closed.
    StartupProgressLogger() {
        this(LOG_INTERVAL, LOG::info);
    }

    /// @param log receives each message
    StartupProgressLogger(Duration interval, Consumer<String> log) {
        this.log = log;
        this.task = new SystemThreads().every("mainstay-start", interval, this::logProgress);
    }

    /// Sets the current step, for example "reading the journal".
    void step(String description) {
        step = () -> description;
    }

    /// Sets a step whose description changes over time.
    ///
    /// @param description called on the background thread
    void step(Supplier<String> description) {
        step = description;
    }

    private void logProgress() {
        long seconds = Duration.ofNanos(clock.nanoTime() - startNanos).toSeconds();
        log.accept(
                "Still starting after %d s: %s%s"
                        .formatted(seconds, step.get(), describeOverload()));
    }

    /// Returns the load average if it may explain a slow start; empty if the machine is not
    /// overloaded.
    private static String describeOverload() {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        int processors = system.getAvailableProcessors();
        double load = system.getSystemLoadAverage();
        return load < 2 * processors
                ? ""
                : String.format(Locale.ROOT, "; load average %.0f on %d CPUs", load, processors);
    }

    @Override
    public void close() {
        task.close();
    }
}
