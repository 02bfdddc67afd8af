package io.mainstay.bench.changes;

import io.mainstay.bench.changes.DiscoveryDriver.Change;

import org.HdrHistogram.Histogram;

import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Makes registry changes one at a time and records when the first and the last subscriber saw
/// each, in microseconds.
public final class ChangeLatencyRecorder {

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long SILENT_REGISTRATION_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// Longer than a node's batching delay, so that each change is pushed separately.
    private static final long QUIET_MS = 100;

    private static final int QUIET_JITTER_MS = 100;

    private final Map<Change, Histogram> first = new EnumMap<>(Change.class);
    private final Map<Change, Histogram> last = new EnumMap<>(Change.class);
    private final SplittableRandom random = new SplittableRandom(7);
    private long nextId;

    public ChangeLatencyRecorder() {
        for (Change change : Change.values()) {
            first.put(change, new Histogram(3));
            last.put(change, new Histogram(3));
        }
    }

    public Histogram first(Change change) {
        return first.getOrDefault(change, new Histogram(3));
    }

    public Histogram last(Change change) {
        return last.getOrDefault(change, new Histogram(3));
    }

    /// @param rounds the number of changes of each kind that `discovery` supports
    /// @param maxNanos the time limit per kind; no further change of that kind starts after it
    /// @param recorded false for a warm-up
    public void measure(DiscoveryDriver discovery, int rounds, long maxNanos, boolean recorded)
            throws Exception {
        measureRegisterAndCancel(discovery, rounds, maxNanos, recorded);
        measureFailure(discovery, Change.KILL, rounds, maxNanos, recorded);
        measureFailure(discovery, Change.SILENCE, rounds, maxNanos, recorded);
    }

    /// Registers an instance and cancels it in the next step.
    private void measureRegisterAndCancel(
            DiscoveryDriver discovery, int rounds, long maxNanos, boolean recorded)
            throws Exception {
        long end = System.nanoTime() + 2 * maxNanos;
        for (int i = 0; i < rounds && System.nanoTime() < end; i++) {
            String id = "change-" + nextId++;
            PropagationTimer addition = startTimer(discovery, id, true);
            long startNanos = discovery.register(id);
            awaitAndRecord(Change.REGISTER, addition, startNanos, recorded);
            PropagationTimer removal = startTimer(discovery, id, false);
            startNanos = discovery.cancel(id);
            awaitAndRecord(Change.CANCEL, removal, startNanos, recorded);
        }
    }

    private void measureFailure(
            DiscoveryDriver discovery, Change change, int rounds, long maxNanos, boolean recorded)
            throws Exception {
        long end = System.nanoTime() + maxNanos;
        for (int i = 0; discovery.supports(change) && i < rounds && System.nanoTime() < end; i++) {
            String id = "change-" + nextId++;
            PropagationTimer addition = startTimer(discovery, id, true);
            long startNanos = 0;
            if (change == Change.KILL) {
                discovery.registerKillable(id);
            } else {
                startNanos = discovery.registerSilent(id);
            }
            if (change == Change.KILL) {
                awaitAllSubscribers(addition);
            } else {
                // A subscriber that polls slowly may never see this instance.
                addition.await(SILENT_REGISTRATION_WAIT_NANOS);
            }
            PropagationTimer removal = startTimer(discovery, id, false);
            if (change == Change.KILL) {
                startNanos = discovery.kill(id);
            }
            awaitAndRecord(change, removal, startNanos, recorded);
        }
    }

    private PropagationTimer startTimer(DiscoveryDriver discovery, String id, boolean added)
            throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(QUIET_MS + random.nextInt(QUIET_JITTER_MS));
        PropagationTimer timer = new PropagationTimer(id, added, discovery.subscribers());
        discovery.watch(timer);
        return timer;
    }

    private void awaitAndRecord(
            Change change, PropagationTimer timer, long startNanos, boolean recorded)
            throws IOException, InterruptedException {
        awaitAllSubscribers(timer);
        if (timer.firstSeenNanos() < startNanos) {
            throw new IOException(timer.id() + " changed before it was expected to");
        }
        if (recorded) {
            record(first(change), timer.firstSeenNanos() - startNanos);
            record(last(change), timer.lastSeenNanos() - startNanos);
        }
    }

    private static void record(Histogram histogram, long nanos) {
        histogram.recordValue(nanos / 1_000);
    }

    private static void awaitAllSubscribers(PropagationTimer timer)
            throws IOException, InterruptedException {
        if (!timer.await(TIMEOUT_NANOS)) {
            throw new IOException(
                    "Not all subscribers saw the change of " + timer.id() + " within 60 s");
        }
    }
}
