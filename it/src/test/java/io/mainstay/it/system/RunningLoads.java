package io.mainstay.it.system;

import io.mainstay.it.cluster.CheckedLoad;
import io.mainstay.it.cluster.ProgressTracker;
import io.mainstay.it.system.load.LoadCatalog;
import io.mainstay.it.system.load.LoadContext;
import io.mainstay.testkit.Conditions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/// Starts, monitors, verifies and closes a set of loads together.
final class RunningLoads implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private interface LoadAction {
        void run(CheckedLoad load) throws Exception;
    }

    private final Map<LoadCatalog, CheckedLoad> loads = new EnumMap<>(LoadCatalog.class);
    private final Set<CheckedLoad> unchecked = new HashSet<>();
    private final LoadRate rate;

    RunningLoads(LoadRate rate) {
        this.rate = rate;
    }

    void start(LoadContext context, List<LoadCatalog> entries) throws Exception {
        for (LoadCatalog entry : entries) {
            loads.put(entry, entry.create(context));
        }
        for (LoadCatalog entry : entries) {
            loads.get(entry).start(entry.interval().dividedBy(rate.factor()));
        }
        awaitProgress();
    }

    /// Returns the successes by load and operation, such as `KAFKA writes`.
    Map<String, Long> progress() {
        Map<String, Long> all = new TreeMap<>();
        loads.forEach(
                (entry, load) ->
                        load.progress()
                                .forEach(
                                        (operation, count) ->
                                                all.put(entry + " " + operation, count)));
        return all;
    }

    /// Returns one lane of the chart for each load, which follows its writes or its rarest operation.
    List<ProgressTracker> lanes(long minGapMs) {
        List<ProgressTracker> lanes = new ArrayList<>();
        loads.forEach(
                (entry, load) ->
                        lanes.add(new ProgressTracker(entry.name(), minGapMs, () -> writes(load))));
        return lanes;
    }

    private static long writes(CheckedLoad load) {
        Map<String, Long> counts = load.progress();
        return counts.getOrDefault("writes", Collections.min(counts.values()));
    }

    void awaitProgress() {
        awaitProgress(_ -> true);
    }

    void awaitProgress(Predicate<String> operations) {
        awaitProgress(operations, rate.minProgress(), TIMEOUT);
    }

    /// Waits until each of the operations has succeeded `count` more times.
    void awaitProgress(Predicate<String> operations, int count, Duration timeout) {
        Map<String, Long> pending = progress();
        pending.keySet().removeIf(operations.negate());
        List<String> slowest = new ArrayList<>();
        try {
            Duration waited =
                    Conditions.await(
                            "progress",
                            timeout,
                            () -> {
                                Map<String, Long> now = progress();
                                slowest.clear();
                                slowest.addAll(pending.keySet());
                                pending.entrySet()
                                        .removeIf(
                                                before ->
                                                        now.get(before.getKey())
                                                                >= before.getValue() + count);
                                return pending.isEmpty();
                            });
            System.out.printf("  progress after %d s, last of %s%n", waited.toSeconds(), slowest);
        } catch (AssertionError stalled) {
            StringBuilder message =
                    new StringBuilder("No progress of " + pending.keySet() + "; last failures:");
            loads.forEach(
                    (entry, load) -> message.append("\n" + entry + " " + load.lastFailures()));
            throw new AssertionError(message.toString(), stalled);
        }
    }

    /// Marks every load; see [CheckedLoad#mark]. After the result has run, [#verify] skips the
    /// loads that cannot accept a loss.
    Runnable mark() {
        Map<CheckedLoad, Optional<Runnable>> rewinds = new IdentityHashMap<>();
        loads.values().forEach(load -> rewinds.put(load, load.mark()));
        return () ->
                rewinds.forEach(
                        (load, rewind) ->
                                rewind.ifPresentOrElse(Runnable::run, () -> unchecked.add(load)));
    }

    /// Returns the failures.
    List<Throwable> stop() {
        return runOnAll(CheckedLoad::stop);
    }

    /// Returns the failed assertions. Histories report their violations to the context instead.
    List<Throwable> verify() {
        return runOnAll(
                load -> {
                    if (!unchecked.contains(load)) {
                        load.verify();
                    }
                });
    }

    private List<Throwable> runOnAll(LoadAction action) {
        Map<LoadCatalog, Future<?>> results = new EnumMap<>(LoadCatalog.class);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            loads.forEach(
                    (entry, load) ->
                            results.put(
                                    entry,
                                    threads.submit(
                                            () -> {
                                                action.run(load);
                                                return null;
                                            })));
        }
        List<Throwable> failures = new ArrayList<>();
        results.forEach(
                (entry, result) -> {
                    if (result.state() == Future.State.FAILED) {
                        failures.add(
                                new AssertionError(
                                        entry + ": " + result.exceptionNow(),
                                        result.exceptionNow()));
                    }
                });
        return failures;
    }

    @Override
    public void close() {
        runOnAll(CheckedLoad::close)
                .forEach(failure -> System.out.println("Cannot close " + failure.getMessage()));
    }
}
