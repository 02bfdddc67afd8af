package io.mainstay.bench.everyday;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Latencies in nanoseconds, by operation. Thread-safe.
final class Latencies {
    private final Map<String, Recorder> recorders = new ConcurrentHashMap<>();

    void recordSince(String operation, long startNanos) {
        long elapsed = System.nanoTime() - startNanos;
        recorders.computeIfAbsent(operation, _ -> new Recorder(3)).recordValue(elapsed);
    }

    /// Returns the latencies since the previous call.
    Map<String, Histogram> drain() {
        Map<String, Histogram> histograms = new TreeMap<>();
        recorders.forEach(
                (name, recorder) -> histograms.put(name, recorder.getIntervalHistogram()));
        return histograms;
    }
}
