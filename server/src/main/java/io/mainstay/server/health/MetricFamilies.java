package io.mainstay.server.health;

import io.mainstay.common.LatencyHistogram;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Family;
import io.mainstay.common.MetricRegistry.Metric;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Exports metrics whose series change while the node runs, and limits their cardinality.
/// Thread-safe.
final class MetricFamilies {

    private static final Logger LOG = LoggerFactory.getLogger(MetricFamilies.class);

    /// The buckets, the sum and the count.
    private static final int SERIES_PER_HISTOGRAM = LatencyHistogram.BUCKETS + 2;

    private static final double[] BOUNDS =
            IntStream.range(0, LatencyHistogram.BUCKETS)
                    .mapToDouble(LatencyHistogram::boundSeconds)
                    .toArray();

    /// The namespaces that the current scrape may show.
    private static final ScopedValue<Predicate<String>> VISIBLE = ScopedValue.newInstance();

    private final PrometheusRegistry registry;
    private final int maxSeries;
    private final Map<String, Collector> collectors = new ConcurrentHashMap<>();
    private final Map<String, Long> droppedByName = new ConcurrentHashMap<>();

    /// @param maxSeries the limit for each metric
    MetricFamilies(PrometheusRegistry registry, int maxSeries) {
        this.registry = registry;
        this.maxSeries = maxSeries;
    }

    /// Returns the number of series that the latest scrape omitted.
    long droppedSeries() {
        return droppedByName.values().stream().mapToLong(Long::longValue).sum();
    }

    /// Runs a scrape of the registry that omits the series of other namespaces.
    static String restrictedTo(Predicate<String> namespaces, Supplier<String> scrape) {
        return ScopedValue.where(VISIBLE, namespaces).call(scrape::get);
    }

    void gauges(Metric metric, Family<Number> family) {
        register(
                metric,
                () -> {
                    var out = GaugeSnapshot.builder().name(name(metric)).help(metric.description());
                    for (var series : collect(metric, family, 1).entrySet()) {
                        out.dataPoint(
                                GaugeDataPointSnapshot.builder()
                                        .labels(series.getKey())
                                        .value(series.getValue().doubleValue())
                                        .build());
                    }
                    return out.build();
                });
    }

    void counters(Metric metric, Family<Number> family) {
        register(
                metric,
                () -> {
                    var out =
                            CounterSnapshot.builder().name(name(metric)).help(metric.description());
                    for (var series : collect(metric, family, 1).entrySet()) {
                        out.dataPoint(
                                CounterDataPointSnapshot.builder()
                                        .labels(series.getKey())
                                        .value(series.getValue().doubleValue())
                                        .build());
                    }
                    return out.build();
                });
    }

    void histograms(Metric metric, Family<LatencyHistogram> family) {
        String name = name(metric.withUnit("seconds"));
        register(
                metric,
                () -> {
                    var out = HistogramSnapshot.builder().name(name).help(metric.description());
                    collect(metric, family, SERIES_PER_HISTOGRAM)
                            .forEach((labels, value) -> out.dataPoint(dataPoint(labels, value)));
                    return out.build();
                });
    }

    private static HistogramDataPointSnapshot dataPoint(Labels labels, LatencyHistogram histogram) {
        return HistogramDataPointSnapshot.builder()
                .labels(labels)
                .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS, histogram.counts()))
                .sum(histogram.totalSeconds())
                .build();
    }

    /// Replaces the collector of a listener that has been restarted.
    private synchronized void register(Metric metric, Collector collector) {
        Collector replaced = collectors.put(name(metric), collector);
        if (replaced != null) {
            registry.unregister(replaced);
        }
        registry.register(collector);
    }

    private static String name(Metric metric) {
        return metric.name().replace('.', '_')
                + (metric.unit().isEmpty() ? "" : "_" + metric.unit());
    }

    private <T> Map<Labels, T> collect(Metric metric, Family<T> family, int seriesPerValue) {
        Map<Labels, T> values = new HashMap<>();
        LongAdder dropped = new LongAdder();
        try {
            family.collect(
                    (labels, value) -> {
                        String namespace = labels.get(MetricRegistry.NAMESPACE_LABEL);
                        if (namespace != null && !VISIBLE.get().test(namespace)) {
                            return;
                        }
                        if (values.size() < maxSeries / seriesPerValue) {
                            Labels.Builder all = Labels.builder();
                            metric.labels().forEach(all::label);
                            labels.forEach(all::label);
                            values.put(all.build(), value);
                        } else {
                            dropped.add(seriesPerValue);
                        }
                    });
        } catch (RuntimeException e) {
            // The other metrics are needed most when one part of the node fails.
            LOG.warn("Failed to collect metric {}", name(metric), e);
            values.clear();
        }
        droppedByName.put(metric.name(), dropped.sum());
        return values;
    }
}
