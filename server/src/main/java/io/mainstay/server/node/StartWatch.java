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
final class StartWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StartWatch.class);

    private static final Duration TELL = Duration.ofSeconds(9);

    private final Clock clock = new SystemClock();
    private final long begin = clock.nanoTime();
    private final Consumer<String> log;
    private final Threads.Handle telling;
    private volatile Supplier<String> step = () -> "begins";

    /// Watches until it is closed.
    StartWatch() {
        this(TELL, LOG::info);
    }

    /// @param log takes each sentence
    StartWatch(Duration every, Consumer<String> log) {
        this.log = log;
        this.telling = new SystemThreads().every("mainstay-start", every, this::tell);
    }

    /// What the start does from here on: "reads the journal".
    void step(String does) {
        step = () -> does;
    }

    /// The same where it changes meanwhile.
    ///
    /// @param does asked by another thread
    void step(Supplier<String> does) {
        step = does;
    }

    private void tell() {
        long seconds = Duration.ofNanos(clock.nanoTime() - begin).toSeconds();
        log.accept(
                "the node still starts, after %d s: it %s%s"
                        .formatted(seconds, step.get(), overload()));
    }

    /// Why everything may take so long; empty if the machine has little to do.
    private static String overload() {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        int processors = system.getAvailableProcessors();
        double load = system.getSystemLoadAverage();
        return load < 2 * processors
                ? ""
                : String.format(
                        Locale.ROOT,
                        "; this machine has work for %.0f processors, and %d",
                        load,
                        processors);
    }

    @Override
    public void close() {
        telling.close();
    }
}
