package io.mainstay.topics.namespace;

import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.ShareGroupDelivery;
import io.mainstay.topics.api.TopicView;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Delivers records to the share groups of one namespace.
record NamespacedShareDelivery(String namespace, ShareGroupDelivery cluster)
        implements ShareGroupDelivery {

    @Override
    public int lockMs(String group) {
        return cluster.lockMs(StoredNames.of(namespace, group));
    }

    @Override
    public boolean isReadCommitted(String group) {
        return cluster.isReadCommitted(StoredNames.of(namespace, group));
    }

    @Override
    public long nextFetchOffset(String group, TopicView topic, int partition) {
        return cluster.nextFetchOffset(StoredNames.of(namespace, group), topic, partition);
    }

    @Override
    public List<AcquiredRange> acquire(
            String group,
            TopicView topic,
            int partition,
            String member,
            long from,
            ReadOutcome.Found found,
            int maxRecords) {
        return cluster.acquire(
                StoredNames.of(namespace, group),
                topic,
                partition,
                member,
                from,
                found,
                maxRecords);
    }

    @Override
    public CompletableFuture<AckResult> acknowledge(
            String group, TopicView topic, int partition, String member, List<AckBatch> acks) {
        return cluster.acknowledge(
                StoredNames.of(namespace, group), topic, partition, member, acks);
    }

    @Override
    public void release(String group, String member) {
        cluster.release(StoredNames.of(namespace, group), member);
    }

    @Override
    public AutoCloseable watch(List<Long> partitions, Runnable onAvailable) {
        return cluster.watch(partitions, onAvailable);
    }
}
