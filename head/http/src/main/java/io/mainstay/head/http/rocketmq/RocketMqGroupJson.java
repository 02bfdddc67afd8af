package io.mainstay.head.http.rocketmq;

import io.mainstay.rocketmq.admin.GroupProgress;
import io.mainstay.rocketmq.admin.SubscriptionConflicts;

import java.util.List;

/// The progress of a RocketMQ consumer group.
///
/// @param lag the unread messages, without retries; -1 if unknown
/// @param lagMs the age of the oldest unread message; -1 if unknown
/// @param retries the messages that wait for another attempt
/// @param conflicts the topics that its members subscribe to differently
record RocketMqGroupJson(
        String name,
        int members,
        long lag,
        long lagMs,
        long retries,
        long deadLetters,
        List<String> conflicts) {

    static RocketMqGroupJson of(GroupProgress group) {
        return new RocketMqGroupJson(
                group.lag().name(),
                group.members().size(),
                group.lag().records(),
                group.lag().lagMs(),
                group.retries(),
                group.deadLetters(),
                SubscriptionConflicts.find(group.members()));
    }
}
