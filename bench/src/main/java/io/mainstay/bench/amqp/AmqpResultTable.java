package io.mainstay.bench.amqp;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// Prints the results of a scenario: one row per case and broker, with the medians over the rounds.
final class AmqpResultTable {

    private AmqpResultTable() {}

    static void printHeader(String title) {
        System.out.printf("%n%s%n", title);
        System.out.printf(
                "%-22s %-17s %8s %8s %9s %22s %22s %7s %8s %8s %8s %8s%n",
                "case",
                "broker",
                "sent/s",
                "recv/s",
                "CPU-s/mio",
                "latency p50/95/99 ms",
                "confirm p50/95/99 ms",
                "RSS MiB",
                "switches",
                "journalB",
                "fsyncs",
                "heap B");
    }

    static void printRows(String name, List<BrokerTarget> targets, List<List<PerfTestResult>> all) {
        for (int i = 0; i < targets.size(); i++) {
            printRow(name, targets.get(i), all.get(i));
        }
    }

    /// The last four columns are per message.
    static void printRow(String name, BrokerTarget target, List<PerfTestResult> rounds) {
        System.out.printf(
                "%-22s %-17s %,8.0f %,8.0f %9.1f %22s %22s %,7.0f %8.2f %8s %8s %8s%n",
                name,
                target.name(),
                median(rounds, PerfTestResult::sent),
                median(rounds, PerfTestResult::received),
                median(rounds, PerfTestResult::cpuPerMillion),
                formatLatencies(rounds, PerfTestResult::latencyMicros),
                formatLatencies(rounds, PerfTestResult::confirmMicros),
                median(rounds, m -> m.residentKiB() / 1024.0),
                median(rounds, m -> m.usage().switches() / m.messages()),
                formatOrDash("%,.0f", median(rounds, m -> m.usage().journalBytes() / m.messages())),
                formatOrDash("%.4f", median(rounds, m -> m.usage().syncs() / m.messages())),
                formatOrDash(
                        "%,.0f", median(rounds, m -> m.usage().allocatedBytes() / m.messages())));
    }

    private static String formatOrDash(String format, double value) {
        return Double.isNaN(value) ? "-" : format.formatted(value);
    }

    /// Prints the first target's results relative to the other targets and to the raw disk.
    ///
    /// @param rawPerSecond the message rate of raw appends with the same window
    static void printRatios(
            List<BrokerTarget> targets, List<List<PerfTestResult>> all, double rawPerSecond) {
        List<PerfTestResult> first = all.getFirst();
        List<String> parts = new ArrayList<>();
        parts.add(
                "%.1f %% of the %,.0f/s of raw appends and fdatasyncs with the same window"
                        .formatted(
                                100 * median(first, PerfTestResult::sent) / rawPerSecond,
                                rawPerSecond));
        for (int i = 1; i < targets.size(); i++) {
            List<PerfTestResult> other = all.get(i);
            double throughputRatio =
                    median(first, PerfTestResult::throughput)
                            / median(other, PerfTestResult::throughput);
            double cpuRatio =
                    median(other, PerfTestResult::cpuPerMillion)
                            / median(first, PerfTestResult::cpuPerMillion);
            parts.add(
                    targets.get(i).name().equals(BrokerTarget.FLOOR)
                            ? "%.0f %% of the throughput of the null broker, which uses %.2f times the CPU"
                                    .formatted(100 * throughputRatio, cpuRatio)
                            : "%.1f times the throughput of %s, which uses %.1f times the CPU"
                                    .formatted(throughputRatio, targets.get(i).name(), cpuRatio));
        }
        System.out.printf(
                "%-22s %s: %s%n", "", targets.getFirst().name(), String.join("; ", parts));
    }

    static double median(List<PerfTestResult> rounds, ToDoubleFunction<PerfTestResult> metric) {
        double[] sorted = rounds.stream().mapToDouble(metric).sorted().toArray();
        return sorted[sorted.length / 2];
    }

    private interface Percentiles {
        long[] of(PerfTestResult measured);
    }

    private static String formatLatencies(List<PerfTestResult> rounds, Percentiles percentiles) {
        if (rounds.stream()
                .anyMatch(m -> percentiles.of(m).length < 4 || percentiles.of(m)[3] == 0)) {
            return "-";
        }
        return Arrays.stream(new int[] {0, 2, 3})
                .mapToDouble(i -> median(rounds, m -> percentiles.of(m)[i] / 1000.0))
                .mapToObj("%.1f"::formatted)
                .reduce((a, b) -> a + "/" + b)
                .orElse("-");
    }
}
