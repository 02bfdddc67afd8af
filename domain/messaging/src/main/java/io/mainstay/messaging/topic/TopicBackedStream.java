package io.mainstay.messaging.topic;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.topology.rules.TopicArgument;

import org.jspecify.annotations.Nullable;

/// A stream that shows a topic.
///
/// @param partition [#ALL_PARTITIONS], or the only one that it shows
record TopicBackedStream(QueueView stream, String topic, int partition) {

    static final int ALL_PARTITIONS = -1;

    /// `null`: it is a queue or stream of its own.
    static @Nullable TopicBackedStream of(QueueView queue) {
        if (!isTopicBacked(queue)) {
            return null;
        }
        String topic = String.valueOf(queue.arguments().get(TopicArgument.NAME));
        return new TopicBackedStream(queue, topic, TopicArgument.partition(queue.name(), topic));
    }

    static boolean isTopicBacked(QueueView queue) {
        return queue.type() == QueueView.Type.STREAM
                && queue.arguments().get(TopicArgument.NAME) != null;
    }
}
