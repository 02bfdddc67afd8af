package io.mainstay.bench.amqp;

import java.io.IOException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The result of one PerfTest load.
///
/// @param messages the mean of published and delivered messages, so that a lagging consumer does
///     not make the broker look cheap. With a fanout, the deliveries; if only one direction ran,
///     that direction.
/// @param sent messages per second
/// @param received deliveries per second
/// @param latencyMicros publish-to-delivery latency at p50, p75, p95 and p99; empty without
///     consumers
/// @param confirmMicros publish-to-confirm latency at the same percentiles; empty without confirms
/// @param usage the resources that all processes of the broker used during the load
record PerfTestResult(
        double messages,
        double sent,
        double received,
        long[] latencyMicros,
        long[] confirmMicros,
        BrokerUsage usage,
        long residentKiB) {

    private static final Pattern TIME = Pattern.compile("time ([0-9.]+) s,");
    private static final Pattern SENT = Pattern.compile("sending rate avg: ([0-9]+) msg/s");
    private static final Pattern RECEIVED = Pattern.compile("receiving rate avg: ([0-9]+) msg/s");
    private static final Pattern LATENCY =
            Pattern.compile("consumer latency min/median/75th/95th/99th ([0-9/]+) µs");
    private static final Pattern CONFIRM =
            Pattern.compile("confirm latency min/median/75th/95th/99th ([0-9/]+) µs");

    /// @param messageCount the number of messages if the load had a fixed count, otherwise 0
    static PerfTestResult parse(String output, int messageCount, BrokerUsage used, long residentKiB)
            throws IOException {
        double sent = lastMatch(SENT, output);
        double received = lastMatch(RECEIVED, output);
        return new PerfTestResult(
                messageCount == 0
                        ? throughput(sent, received) * lastMatch(TIME, output)
                        : messageCount,
                sent,
                received,
                percentiles(LATENCY, output),
                percentiles(CONFIRM, output),
                used,
                residentKiB);
    }

    private static double throughput(double sent, double received) {
        boolean oneWay = sent == 0 || received == 0;
        boolean fanout = received > 2 * sent;
        return oneWay || fanout ? Math.max(sent, received) : (sent + received) / 2;
    }

    /// Returns end-to-end messages per second, counted like `messages`.
    double throughput() {
        return throughput(sent, received);
    }

    double cpuPerMillion() {
        return usage.cpuSeconds() * 1e6 / messages;
    }

    private static double lastMatch(Pattern pattern, String output) throws IOException {
        Matcher matcher = pattern.matcher(output);
        String value = null;
        while (matcher.find()) {
            value = matcher.group(1);
        }
        if (value == null) {
            throw new IOException("PerfTest output does not match '" + pattern + "':\n" + output);
        }
        return Double.parseDouble(value);
    }

    private static long[] percentiles(Pattern pattern, String output) {
        Matcher matcher = pattern.matcher(output);
        if (!matcher.find()) {
            return new long[0];
        }
        return Arrays.stream(matcher.group(1).split("/", -1))
                .skip(1)
                .mapToLong(Long::parseLong)
                .toArray();
    }
}
