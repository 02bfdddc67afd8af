package io.mainstay.gateway.api;

import io.mainstay.common.LatencyHistogram;
import io.mainstay.gateway.route.RouteMetrics;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// A snapshot of a route's traffic on one or more nodes.
///
/// @param statuses see [RouteMetrics#responses]
/// @param latencies see [LatencyHistogram#counts]
public record RouteStats(
        List<Long> statuses,
        List<Long> latencies,
        long inFlight,
        long retries,
        BreakerState breaker) {

    public static final RouteStats EMPTY = of(new RouteMetrics(), BreakerState.NONE);

    public static RouteStats of(RouteMetrics metrics, BreakerState breaker) {
        return new RouteStats(
                IntStream.rangeClosed(0, 5).mapToObj(metrics::responses).toList(),
                Arrays.stream(metrics.latency().counts()).boxed().toList(),
                metrics.inFlight(),
                metrics.retries(),
                breaker);
    }

    public long requests() {
        return statuses.stream().mapToLong(Long::longValue).sum();
    }

    public double percentileMs(double quantile) {
        return LatencyHistogram.percentileMs(
                latencies.stream().mapToLong(Long::longValue).toArray(), quantile);
    }

    /// Adds the counts, and keeps the worse breaker state.
    public RouteStats plus(RouteStats other) {
        return new RouteStats(
                sum(statuses, other.statuses),
                sum(latencies, other.latencies),
                inFlight + other.inFlight,
                retries + other.retries,
                breaker.number() > other.breaker.number() ? breaker : other.breaker);
    }

    private static List<Long> sum(List<Long> a, List<Long> b) {
        return IntStream.range(0, a.size()).mapToObj(i -> a.get(i) + b.get(i)).toList();
    }
}
