package io.mainstay.messaging.topic;

import io.mainstay.common.QualifiedName;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.TopicSpec;
import io.mainstay.messaging.topology.rules.ReplicaCountRules;
import io.mainstay.messaging.topology.rules.TopicArgument;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// A stream that exposes the records of a topic.
///
/// @param topic the topic's [QualifiedName]
/// @param partition the only partition that it exposes, or [#ALL_PARTITIONS]
record TopicBackedStream(QueueView stream, String topic, int partition) {

    static final int ALL_PARTITIONS = -1;

    /// Returns `null` for an ordinary queue or stream.
    static @Nullable TopicBackedStream of(QueueView queue) {
        String topic = queue.topic();
        if (topic == null) {
            return null;
        }
        // A reserved name could reach another namespace. No topic has the empty name.
        String stored =
                QualifiedName.of(
                        queue.topicNamespace(), QualifiedName.isReserved(topic) ? "" : topic);
        return new TopicBackedStream(queue, stored, TopicArgument.partition(queue.name(), topic));
    }

    /// Returns the topic's name for error messages.
    String topicName() {
        return QualifiedName.nameOf(topic);
    }

    /// See [TopicRecordAccess#ensureTopic].
    CompletableFuture<String> ensureTopic(TopicRecordAccess topics) {
        return topics.ensureTopic(topic, ReplicaCountRules.requestedFactor(stream));
    }

    /// Whether a topic with these properties stores the record.
    boolean accepts(TopicRecordAccess topics, TopicSpec spec, Entry record) {
        return partition < spec.partitions()
                && (record.key() != null || !spec.requiresKeys())
                && topics.batchBytes(record) <= spec.maxBatchBytes();
    }

    /// @param roundRobin selects the partition of a record without a key
    int partitionOf(TopicRecordAccess topics, Entry record, int partitions, int roundRobin) {
        if (partition != ALL_PARTITIONS) {
            return partition;
        }
        byte[] key = record.key();
        return key == null
                ? Math.floorMod(roundRobin, partitions)
                : topics.partitionOf(key, partitions);
    }

    String unavailableMessage() {
        return "a partition of topic '%s' has no leader".formatted(topicName());
    }

    /// Returns the exposed partitions of a topic with `count` partitions.
    List<Integer> partitions(int count) {
        return IntStream.range(0, count)
                .filter(each -> partition == ALL_PARTITIONS || partition == each)
                .boxed()
                .toList();
    }

    static boolean isTopicBacked(QueueView queue) {
        return queue.topic() != null;
    }
}
