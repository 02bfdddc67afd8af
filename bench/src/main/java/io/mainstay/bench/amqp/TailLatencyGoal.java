package io.mainstay.bench.amqp;

import org.HdrHistogram.Histogram;

/// The tail latency goal for a Mainstay node: at most the latency of a RabbitMQ classic queue plus
/// one fdatasync, with no more CPU time. The fdatasync is added because a classic queue delivers
/// before it syncs, and Mainstay delivers after.
record TailLatencyGoal(FixedRateAmqpLoad.Latencies classic, Histogram syncMicros) {

    /// Returns a one-line summary of each measured value and its limit.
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
