package io.mainstay.head.http.rocketmq;

import io.mainstay.rocketmq.admin.GroupProgress;

import java.util.List;

/// A RocketMQ consumer group with its queues and members.
record RocketMqGroupDetailsJson(
        RocketMqGroupJson summary,
        boolean consumeEnabled,
        List<RocketMqQueueJson> queues,
        List<RocketMqConsumerJson> consumers) {

    static RocketMqGroupDetailsJson of(GroupProgress group) {
        return new RocketMqGroupDetailsJson(
                RocketMqGroupJson.of(group),
                group.config().consumeEnabled(),
                group.lag().partitions().stream().map(RocketMqQueueJson::of).toList(),
                group.members().stream().map(RocketMqConsumerJson::of).toList());
    }
}
