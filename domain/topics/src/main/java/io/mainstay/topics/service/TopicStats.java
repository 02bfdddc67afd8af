package io.mainstay.topics.service;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/// Totals over all topics, for metrics and the node overview.
///
/// @param records the retained records, excluding the offset commits in `__consumer_offsets`
record TopicStats(int topics, int partitions, long records, long bytes) {

    /// Sums the partitions that this node leads.
    static TopicStats of(TopicStore topicStore) {
        return of(topicStore, topicStore::leaderOffsets);
    }

    /// Sums all partitions of the cluster; see [TopicStore#recentOffsets].
    static TopicStats ofCluster(TopicStore topicStore) {
        return of(topicStore, topicStore::recentOffsets);
    }

    private interface OffsetLookup {
        @Nullable PartitionOffsets of(TopicView topic, int partition);
    }

    private static TopicStats of(TopicStore topicStore, OffsetLookup lookup) {
        int partitions = 0;
        long records = 0;
        long bytes = 0;
        for (TopicView topic : topicStore.topics().all()) {
            partitions += topic.partitions();
            boolean internal = topic.name().equals(ConsumerGroupCoordinator.TOPIC);
            for (int i = 0; !internal && i < topic.partitions(); i++) {
                PartitionOffsets offsets = lookup.of(topic, i);
                if (offsets != null) {
                    records += offsets.end() - offsets.start();
                    bytes += offsets.bytes();
                }
            }
        }
        return new TopicStats(topicStore.topics().all().size(), partitions, records, bytes);
    }

    Map<String, Object> overview() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topics", topics);
        fields.put("partitions", partitions);
        fields.put("records", records);
        fields.put("bytes", bytes);
        return fields;
    }

    static void register(TopicStore topicStore, MetricRegistry meters) {
        meters.gauge(Metric.of("mainstay.topics", "Number of topics"), () -> of(topicStore).topics);
        meters.gauge(
                Metric.of("mainstay.topic.partitions", "Number of topic partitions"),
                () -> of(topicStore).partitions);
        meters.gauge(
                Metric.of("mainstay.topic.records", "Records retained in topics"),
                () -> of(topicStore).records);
        meters.gauge(
                Metric.of("mainstay.topic.size", "Size of the records retained in topics")
                        .withUnit("bytes"),
                () -> of(topicStore).bytes);
    }
}
