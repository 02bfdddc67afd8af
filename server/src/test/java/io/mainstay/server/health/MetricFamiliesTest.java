package io.mainstay.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.LatencyHistogram;
import io.mainstay.common.MetricRegistry.Metric;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

class MetricFamiliesTest {

    private final PrometheusMeterRegistry meters =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final MetricFamilies families = new MetricFamilies(meters.getPrometheusRegistry(), 30);

    private String scrape() {
        return MetricFamilies.restrictedTo(_ -> true, meters::scrape);
    }

    @Test
    void seriesBeyondTheLimitAreDroppedAndCounted() {
        families.gauges(
                Metric.of("lag", "Lag"),
                series ->
                        IntStream.range(0, 100)
                                .forEach(i -> series.accept(Map.of("group", "\"\n" + i), i)));
        assertThat(scrape().lines().filter(line -> !line.startsWith("#"))).hasSize(30);
        assertThat(families.droppedSeries()).isEqualTo(70);
    }

    @Test
    void histogramBoundsAreInclusive() {
        LatencyHistogram histogram = new LatencyHistogram();
        LongStream.of(0, 1_000_000, 1_000_001, 1L << 50).forEach(histogram::record);
        families.histograms(
                Metric.of("sync", "Sync"), series -> series.accept(Map.of(), histogram));
        assertThat(scrape())
                .contains("\"0.001\"} 2", "\"0.002\"} 3", "\"65.536\"} 3", "sync_seconds_count 4");
    }

    @Test
    void failingFamilyDoesNotFailTheScrape() {
        families.gauges(
                Metric.of("broken", "Broken"),
                _ -> {
                    throw new IllegalStateException("planted");
                });
        families.counters(Metric.of("calls", "Calls"), series -> series.accept(Map.of(), 3));
        assertThat(scrape()).contains("calls_total 3");
    }
}
