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

/// Says what a start waits for, so that no node is silent for longer than ten seconds while it starts. One thread names the steps, another one tells.
final class StartupProgressLogger implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StartupProgressLogger.class);

    private static final Duration LOG_INTERVAL = Duration.ofSeconds(9);

    private final Clock clock = new SystemClock();
    private final long startNanos = clock.nanoTime();
    private final Consumer<String> log;
    private final Threads.Handle task;
    private volatile Supplier<String> step = () -> "initializing";

    /// Watches until it is closed.
    StartupProgressLogger() {
        this(LOG_INTERVAL, LOG::info);
    }

    /// @param log takes each sentence
    StartupProgressLogger(Duration interval, Consumer<String> log) {
        this.log = log;
        this.task = new SystemThreads().every("mainstay-start", interval, this::logProgress);
    }

    /// What the start does from here on: "reads the journal".
    void step(String description) {
        step = () -> description;
    }

    /// The same where it changes meanwhile.
    ///
    /// @param description asked by another thread
    void step(Supplier<String> description) {
        step = description;
    }

    private void logProgress() {
        long seconds = Duration.ofNanos(clock.nanoTime() - startNanos).toSeconds();
        log.accept(
                "Still starting after %d s: %s%s"
                        .formatted(seconds, step.get(), describeOverload()));
    }

    /// Why everything may take so long; empty if the machine has little to do.
    private static String describeOverload() {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        int processors = system.getAvailableProcessors();
        double load = system.getSystemLoadAverage();
        return load < 2 * processors
                ? ""
                : String.format(
                        Locale.ROOT,
                        "; load average %.0f on %d CPUs",
                        load,
                        processors);
    }

    @Override
    public void close() {
        task.close();
    }
}
