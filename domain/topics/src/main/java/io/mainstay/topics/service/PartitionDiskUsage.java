package io.mainstay.topics.service;

import io.mainstay.kernel.disk.DiskQuotaMonitor;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;

import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/// Measures the partitions of a raft group by namespace. Committed offsets do not count.
record PartitionDiskUsage(PartitionGroupLookup partitions, Supplier<TopicsView> topics)
        implements DiskQuotaMonitor.Source {

    @Override
    public void measure(int group, ObjLongConsumer<String> usage) {
        if (partitions.groups().get(group) instanceof PartitionRaftGroup replica) {
            TopicsView view = topics.get();
            replica.machine()
                    .forEachLocalSize(
                            (partition, bytes) -> {
                                if (view.topicOf(partition) instanceof TopicView topic
                                        && !topic.name().equals(ConsumerGroupCoordinator.TOPIC)) {
                                    usage.accept(topic.namespace(), bytes);
                                }
                            });
        }
    }
}
