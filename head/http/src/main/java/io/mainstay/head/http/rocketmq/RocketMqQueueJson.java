package io.mainstay.head.http.rocketmq;

import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupLag;

/// A consumer group's position in one queue.
///
/// @param end -1 if unknown, as are the lags then
record RocketMqQueueJson(String topic, int queue, long offset, long end, long lag, long lagMs) {

    static RocketMqQueueJson of(GroupLag.Partition queue) {
        ConsumerGroupAdmin.GroupOffset at = queue.position();
        return new RocketMqQueueJson(
                RocketMqNames.clientTopic(at.topic()),
                at.partition(),
                at.offset(),
                at.end(),
                at.lag(),
                queue.lagMs());
    }
}
