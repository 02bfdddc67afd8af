package io.mainstay.log.service;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.log.api.LogPosition;
import io.mainstay.log.api.Logs;
import io.mainstay.log.api.TopicView;
import io.mainstay.log.coordinator.ConsumerGroups;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/// Figures of topics, over all of them.
///
/// @param records that are kept, without the offset commits in `__consumer_offsets`
record LogFigures(int topics, int partitions, long records, long bytes) {

    /// Of partitions that this node leads.
    static LogFigures of(Logs logs) {
        return of(logs, logs::position);
    }

    /// Of all partitions that this node has.
    static LogFigures ofCopies(Logs logs) {
        return of(logs, logs::latest);
    }

    private interface Positions {
        @Nullable LogPosition of(TopicView topic, int partition);
    }

    private static LogFigures of(Logs logs, Positions positions) {
        int partitions = 0;
        long records = 0;
        long bytes = 0;
        for (TopicView topic : logs.topics().all()) {
            partitions += topic.partitions();
            boolean internal = topic.name().equals(ConsumerGroups.TOPIC);
            for (int i = 0; !internal && i < topic.partitions(); i++) {
                LogPosition position = positions.of(topic, i);
                if (position != null) {
                    records += position.end() - position.start();
                    bytes += position.bytes();
                }
            }
        }
        return new LogFigures(logs.topics().all().size(), partitions, records, bytes);
    }

    Map<String, Object> overview() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topics", topics);
        fields.put("partitions", partitions);
        fields.put("records", records);
        fields.put("bytes", bytes);
        return fields;
    }

    static void register(Logs logs, MetricRegistry meters) {
        meters.gauge(Metric.of("mainstay.topics", ""), () -> of(logs).topics);
        meters.gauge(Metric.of("mainstay.topic.partitions", ""), () -> of(logs).partitions);
        meters.gauge(
                Metric.of("mainstay.topic.records", "records that topics keep"),
                () -> of(logs).records);
        meters.gauge(
                Metric.of("mainstay.topic.size", "of the records that topics keep").withUnit("bytes"),
                () -> of(logs).bytes);
    }
}
