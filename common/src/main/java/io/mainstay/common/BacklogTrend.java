package io.mainstay.common;

import io.mainstay.common.setting.Setting;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Detects backlogs that have not shrunk for a whole window. It compares five samples per window,
/// so that a batch of acknowledgements in between does not hide the trend. Not thread-safe.
///
/// @param <K> identifies a backlog
public final class BacklogTrend<K> {

    public static final Setting WINDOW =
            Setting.number(
                    "health.backlog-seconds",
                    "300",
                    "seconds",
                    0,
                    604_800,
                    "Time for which a consumer group's lag or a queue's backlog must grow before it is reported as a problem. 0: never.");

    private static final int SAMPLES_PER_WINDOW = 5;

    /// The first and the latest sample since the backlog last shrank.
    private record Run(long firstSize, long firstNanos, long lastSize, long lastNanos) {}

    private final long windowNanos;
    private final Map<K, Run> runs = new HashMap<>();

    public BacklogTrend(Duration window) {
        this.windowNanos = window.toNanos();
    }

    /// @param sizes all backlogs that are not empty; the others are forgotten
    public void update(Map<K, Long> sizes, long nowNanos) {
        runs.keySet().retainAll(sizes.keySet());
        sizes.forEach((key, size) -> runs.put(key, next(runs.get(key), size, nowNanos)));
    }

    private Run next(@Nullable Run run, long size, long nowNanos) {
        if (run != null && nowNanos - run.lastNanos < windowNanos / SAMPLES_PER_WINDOW) {
            return run;
        }
        return run == null || size < run.lastSize
                ? new Run(size, nowNanos, size, nowNanos)
                : new Run(run.firstSize, run.firstNanos, size, nowNanos);
    }

    public boolean isNotShrinking(K key) {
        Run run = runs.get(key);
        return windowNanos > 0 && run != null && run.lastNanos - run.firstNanos >= windowNanos;
    }

    /// Whether the backlog [is not shrinking][#isNotShrinking], and has grown since it last did.
    public boolean isGrowing(K key) {
        Run run = runs.get(key);
        return run != null && run.lastSize > run.firstSize && isNotShrinking(key);
    }
}
