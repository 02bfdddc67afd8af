package io.mainstay.topics.service;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.Result;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.HeldRecords;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.view.HeldSummary;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/// Registers the metrics of held batches. A node reports the partitions that it leads.
record HeldMetrics(
        TopicStore store,
        ReplicatedService<PartitionsMachine, Result<AppendedBatch>> partitions,
        MetricRegistry meters) {

    void register(LongSupplier released, LongSupplier checks) {
        perTopic(
                Metric.of("mainstay.topic.held.delayed", "Batches that wait for their due time"),
                HeldRecords.Counts::delayed);
        perTopic(
                Metric.of("mainstay.topic.held.half", "Half messages that are still checked"),
                HeldRecords.Counts::half);
        perTopic(
                Metric.of(
                        "mainstay.topic.held.unresolved",
                        "Half messages without a decision after their last check"),
                HeldRecords.Counts::unresolved);
        perTopic(
                Metric.of("mainstay.topic.held.size", "Size of delayed batches and half messages")
                        .withUnit("bytes"),
                HeldRecords.Counts::bytes);
        meters.gauge(
                Metric.of(
                                "mainstay.topic.held.overdue",
                                "Longest wait of a held batch beyond its due time")
                        .withUnit("seconds"),
                this::overdueSeconds);
        meters.counter(
                Metric.of(
                        "mainstay.topic.held.released",
                        "Held batches appended to their partitions"),
                released::getAsLong);
        meters.counter(
                Metric.of(
                        "mainstay.topic.held.checks", "Checks of half messages sent to producers"),
                checks::getAsLong);
    }

    private List<Replica<PartitionsMachine, Result<AppendedBatch>>> led() {
        return partitions.locals().stream().filter(Replica::isLeader).toList();
    }

    private double overdueSeconds() {
        long maxMs = 0;
        for (var replica : led()) {
            for (HeldSummary summary : replica.machine().heldSummaries().values()) {
                maxMs = Math.max(maxMs, replica.group().timeMs() - summary.nextReleaseMs());
            }
        }
        return maxMs / 1000.0;
    }

    private void perTopic(Metric metric, ToLongFunction<HeldRecords.Counts> value) {
        meters.gauges(metric, series -> sums(value).forEach(series::accept));
    }

    private Map<Map<String, String>, Long> sums(ToLongFunction<HeldRecords.Counts> value) {
        Map<Map<String, String>, Long> sums = new HashMap<>();
        for (TopicView topic : store.topics().all()) {
            if (store.leaderOffsets(topic, 0) != null) {
                sums.put(PartitionMetrics.labels(topic), 0L);
            }
        }
        for (var replica : led()) {
            for (var each : replica.machine().heldSummaries().entrySet()) {
                if (store.topics().topicOf(each.getKey()) instanceof TopicView topic) {
                    sums.merge(
                            PartitionMetrics.labels(topic),
                            value.applyAsLong(each.getValue().counts()),
                            Long::sum);
                }
            }
        }
        return sums;
    }
}
