package io.mainstay.messaging.topic;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.topology.rules.TopicArgument;

import org.jspecify.annotations.Nullable;

/// A stream that exposes the records of a topic.
///
/// @param partition the only partition that it exposes, or [#ALL_PARTITIONS]
record TopicBackedStream(QueueView stream, String topic, int partition) {

    static final int ALL_PARTITIONS = -1;

    /// Returns `null` for an ordinary queue or stream.
    static @Nullable TopicBackedStream of(QueueView queue) {
        String topic = queue.topic();
        return topic == null
                ? null
                : new TopicBackedStream(queue, topic, TopicArgument.partition(queue.name(), topic));
    }

    static boolean isTopicBacked(QueueView queue) {
        return queue.topic() != null;
    }
}
