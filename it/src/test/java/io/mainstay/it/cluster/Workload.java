package io.mainstay.it.cluster;

import io.mainstay.testkit.Conditions;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/// Sends numbered writes from a thread of its own, and remembers which were acknowledged.
///
/// A write that throws has an unknown outcome, as it may when its node restarts.
public abstract class Workload implements CheckedLoad {

    static final Duration DEADLINE = Duration.ofSeconds(180);

    private static final Duration INTERVAL = Duration.ofMillis(50);
    private static final int PROGRESS = 5;

    final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();

    private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::run);
    private volatile boolean stopped;
    private Duration interval = INTERVAL;

    /// The errors that the clients did not retry by themselves.
    final List<String> failures = new CopyOnWriteArrayList<>();

    /// Returns once the cluster has acknowledged the write.
    abstract void write(int number) throws Exception;

    /// Closes the clients.
    abstract void disconnect() throws Exception;

    final void start() {
        thread.start();
    }

    @Override
    public final void start(Duration interval) {
        this.interval = interval;
        start();
    }

    @Override
    public Map<String, Long> progress() {
        return Map.of("writes", (long) acknowledged.size());
    }

    @Override
    public final Optional<Runnable> mark() {
        return Optional.of(Marks.of(acknowledged));
    }

    @Override
    public final String lastFailures() {
        return failures.isEmpty() ? "none" : failures.getLast();
    }

    private void run() {
        for (int number = 0; !stopped; number++) {
            try {
                write(number);
                acknowledged.add(number);
            } catch (Exception e) {
                failures.add(e.toString());
            }
            LockSupport.parkNanos(interval.toNanos());
        }
    }

    /// Waits until further writes are acknowledged.
    final void awaitProgress() {
        int wanted = acknowledged.size() + PROGRESS;
        try {
            Conditions.await(
                    getClass().getSimpleName(), DEADLINE, () -> acknowledged.size() >= wanted);
        } catch (AssertionError e) {
            throw new AssertionError("No progress; last failure: " + lastFailures(), e);
        }
    }

    @Override
    public final void stop() throws InterruptedException {
        stopped = true;
        if (thread.isAlive() && !thread.join(DEADLINE)) {
            throw new AssertionError(getClass().getSimpleName() + " is stuck in a write");
        }
    }

    @Override
    public final void close() throws Exception {
        stopped = true;
        disconnect();
    }
}
