package io.mainstay.topics.service;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.topics.api.GroupLag;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.ToDoubleFunction;

/// Samples the lag of the consumer groups that this node coordinates, for metrics and health. Each
/// group has one coordinator, so a sum over all nodes counts it once.
///
/// Thread-safe, except for [#tick].
final class ConsumerLagMonitor {

    static final Duration TICK = Duration.ofSeconds(5);

    /// The latest sample of one namespace. At most one is being taken, which then owns `trend`.
    private final class Sample {
        final ConsumerLagTrend trend = new ConsumerLagTrend(window);
        CompletableFuture<?> pending = CompletableFuture.completedFuture(null);
        volatile List<GroupLag> groups = List.of();
        volatile List<String> growing = List.of();
    }

    private final ConsumerLagService lag;
    private final Duration window;
    private final Map<String, Sample> byNamespace = new ConcurrentSkipListMap<>();

    /// @param window see [BacklogTrend#WINDOW]
    ConsumerLagMonitor(ConsumerLagService lag, Duration window) {
        this.lag = lag;
        this.window = window;
    }

    void tick() {
        Set<String> namespaces = lag.store().topics().namespaces();
        byNamespace.keySet().retainAll(namespaces);
        for (String namespace : namespaces) {
            Sample sample = byNamespace.computeIfAbsent(namespace, _ -> new Sample());
            if (sample.pending.isDone()) {
                sample.pending =
                        lag.ofLocal(namespace)
                                .exceptionally(coordinatorLoading -> List.of())
                                .thenAccept(groups -> onMeasured(namespace, sample, groups));
            }
        }
    }

    private void onMeasured(String namespace, Sample sample, List<GroupLag> groups) {
        sample.groups = groups;
        sample.growing = sample.trend.update(namespace, groups, lag.clock().nanoTime());
    }

    void registerCheck(HealthChecks checks) {
        checks.addClusterCheck(
                "consumer-lag-growing",
                "Consumer groups are falling behind",
                "'mainstay group show NAME' lists the members and the lag by partition. Start or add consumers, or check their logs for a record that they keep retrying. Delete a group that is no longer used with 'mainstay group delete NAME'.",
                () ->
                        byNamespace.values().stream()
                                .flatMap(sample -> sample.growing.stream())
                                .toList());
    }

    /// The names that begin with `kafka` are those of `kafka_exporter`.
    void registerMetrics(MetricRegistry meters) {
        String records =
                "Offsets after the committed offset, or all of the partition without a commit";
        meters.gauges(
                Metric.of("mainstay.consumer.lag.records", records),
                perPartition(each -> each.position().lag()));
        meters.gauges(
                Metric.of(
                                "mainstay.consumer.lag",
                                "Age of the first record after the committed offset")
                        .withUnit("seconds"),
                perPartition(each -> each.lagMs() / 1e3));
        meters.gauges(
                Metric.of("kafka.consumergroup.lag", records),
                perPartition(each -> each.position().lag()));
        meters.gauges(
                Metric.of("kafka.consumergroup.current.offset", "Committed offset"),
                perPartition(
                        each -> each.isCommitted() ? each.position().offset() : GroupLag.UNKNOWN));
        meters.gauges(
                Metric.of("kafka.consumergroup.lag.sum", "Lag in all partitions of the topic"),
                perTopic(GroupLag::records));
        meters.gauges(
                Metric.of(
                        "kafka.consumergroup.current.offset.sum",
                        "Sum of the committed offsets in the topic"),
                perTopic(
                        own ->
                                own.partitions().stream()
                                        .filter(GroupLag.Partition::isCommitted)
                                        .mapToLong(each -> each.position().offset())
                                        .sum()));
        meters.gauges(
                Metric.of("kafka.consumergroup.members", "Members of the consumer group"),
                series -> forEachGroup((labels, group) -> series.accept(labels, group.members())));
    }

    private MetricRegistry.Family<Number> perPartition(ToDoubleFunction<GroupLag.Partition> value) {
        return series ->
                forEachGroup(
                        (labels, group) -> {
                            for (GroupLag.Partition each : group.partitions()) {
                                labels.put("topic", each.position().topic());
                                labels.put(
                                        "partition", Integer.toString(each.position().partition()));
                                addIfKnown(series, labels, value.applyAsDouble(each));
                            }
                        });
    }

    private MetricRegistry.Family<Number> perTopic(ToDoubleFunction<GroupLag> value) {
        return series ->
                forEachGroup(
                        (labels, group) -> {
                            for (var topic : group.byTopic().entrySet()) {
                                labels.put("topic", topic.getKey());
                                addIfKnown(series, labels, value.applyAsDouble(topic.getValue()));
                            }
                        });
    }

    private static void addIfKnown(
            BiConsumer<Map<String, String>, Number> series,
            Map<String, String> labels,
            double value) {
        if (value >= 0) {
            series.accept(Map.copyOf(labels), value);
        }
    }

    /// Skips the groups that have moved to another coordinator since the sample.
    private void forEachGroup(BiConsumer<Map<String, String>, GroupLag> action) {
        byNamespace.forEach(
                (namespace, sample) -> {
                    for (GroupLag group : sample.groups) {
                        if (lag.isLocal(namespace, group.name())) {
                            Map<String, String> labels = new HashMap<>();
                            labels.put(MetricRegistry.NAMESPACE_LABEL, namespace);
                            labels.put("consumergroup", group.name());
                            action.accept(labels, group);
                        }
                    }
                });
    }
}
