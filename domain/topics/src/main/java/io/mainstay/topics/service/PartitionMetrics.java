package io.mainstay.topics.service;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Registers the topic metrics of `kafka_exporter`. A partition is reported by its leader, and
/// everything else by the reachable node with the lowest id, so no series exists twice.
record PartitionMetrics(TopicStore store, MetricRegistry meters) {

    private interface PartitionValue {
        long of(TopicView topic, int partition, PartitionOffsets offsets);
    }

    void register() {
        ReplicationStatus status = store.replication();
        perPartition(
                "current.offset", "End offset of the partition", (_, _, offsets) -> offsets.end());
        perPartition(
                "oldest.offset",
                "Start offset of the partition",
                (_, _, offsets) -> offsets.start());
        perPartition("leader", "Node id of the partition's leader", (_, _, _) -> store.nodeId());
        perPartition(
                "replicas",
                "Replicas of the partition",
                (topic, i, _) -> status.replicas(topic, i).size());
        perPartition(
                "in.sync.replica",
                "In-sync replicas of the partition",
                (topic, i, _) -> status.inSyncReplicas(topic, i).size());
        perPartition(
                "under.replicated.partition",
                "Whether a replica of the partition is out of sync",
                (topic, i, _) ->
                        status.inSyncReplicas(topic, i).size() < status.replicas(topic, i).size()
                                ? 1
                                : 0);
        perPartition(
                "leader.is.preferred",
                "Whether no other node is the partition's preferred leader",
                (topic, i, _) -> {
                    int preferred = status.preferredLeader(topic, i);
                    return preferred < 0 || preferred == store.nodeId() ? 1 : 0;
                });
        oncePerCluster(
                Metric.of("kafka.brokers", "Reachable nodes"),
                series -> series.accept(Map.of(), reachableNodes().size()));
        oncePerCluster(
                Metric.of("kafka.topic.partitions", "Partitions of the topic"),
                series ->
                        store.topics()
                                .all()
                                .forEach(
                                        topic -> series.accept(labels(topic), topic.partitions())));
    }

    private List<Integer> reachableNodes() {
        return store.replication().nodes().stream()
                .filter(store.replication()::isReachable)
                .toList();
    }

    private void oncePerCluster(Metric metric, MetricRegistry.Family<Number> family) {
        meters.gauges(
                metric,
                series -> {
                    if (reachableNodes().indexOf(store.nodeId()) == 0) {
                        family.collect(series);
                    }
                });
    }

    private void perPartition(String name, String description, PartitionValue value) {
        meters.gauges(
                Metric.of("kafka.topic.partition." + name, description),
                series -> {
                    for (TopicView topic : store.topics().all()) {
                        for (int i = 0; i < topic.partitions(); i++) {
                            PartitionOffsets offsets = store.leaderOffsets(topic, i);
                            if (offsets != null) {
                                Map<String, String> labels = new HashMap<>(labels(topic));
                                labels.put("partition", Integer.toString(i));
                                series.accept(labels, value.of(topic, i, offsets));
                            }
                        }
                    }
                });
    }

    static Map<String, String> labels(TopicView topic) {
        return Map.of(MetricRegistry.NAMESPACE_LABEL, topic.namespace(), "topic", topic.name());
    }
}
