package io.mainstay.head.http.rocketmq;

import io.mainstay.rocketmq.admin.PendingMessages;
import io.mainstay.rocketmq.api.RocketMqNames;

/// A topic by its RocketMQ name, with the numbers of messages that consumers cannot see yet.
///
/// @param half the half messages whose producers are still asked for a decision
/// @param unresolved the half messages that have had their last check
record RocketMqTopicJson(String name, int queues, long delayed, long half, long unresolved) {

    static RocketMqTopicJson of(PendingMessages.TopicCounts topic) {
        return new RocketMqTopicJson(
                RocketMqNames.clientTopic(topic.topic().name()),
                topic.topic().partitions(),
                topic.counts().delayed(),
                topic.counts().half(),
                topic.counts().unresolved());
    }
}
