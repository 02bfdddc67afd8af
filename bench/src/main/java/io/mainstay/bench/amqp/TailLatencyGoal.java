package io.mainstay.bench.amqp;

import org.HdrHistogram.Histogram;

/// What the way of a message through our node may take in its tail: a classic queue's time and that of an fdatasync, since a classic queue delivers before it syncs and we
/// do after. At no more processor time.
record TailLatencyGoal(FixedRateAmqpLoad.Latencies classic, Histogram syncMicros) {

    /// One line for people: each figure beside what it may be.
    String verdict(FixedRateAmqpLoad.Latencies mainstay) {
        boolean met =
                latencyMicros(mainstay, 99) <= limitMicros(99)
                        && latencyMicros(mainstay, 99.9) <= limitMicros(99.9)
                        && mainstay.cpuPerMillion() <= classic.cpuPerMillion();
        return "goal %s: p99 %.1f ms (goal %.1f), p99.9 %.1f ms (%.1f), %.0f CPU-s per million (%.0f)"
                .formatted(
                        met ? "met" : "MISSED",
                        latencyMicros(mainstay, 99) / 1e3,
                        limitMicros(99) / 1e3,
                        latencyMicros(mainstay, 99.9) / 1e3,
                        limitMicros(99.9) / 1e3,
                        mainstay.cpuPerMillion(),
                        classic.cpuPerMillion());
    }

    private long limitMicros(double percentile) {
        return latencyMicros(classic, percentile) + syncMicros.getValueAtPercentile(percentile);
    }

    private static long latencyMicros(FixedRateAmqpLoad.Latencies load, double percentile) {
        return load.delivered().getValueAtPercentile(percentile);
    }
}
