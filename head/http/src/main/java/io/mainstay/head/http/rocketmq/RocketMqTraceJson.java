package io.mainstay.head.http.rocketmq;

import io.mainstay.rocketmq.admin.MessageTrace;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The history of one RocketMQ message.
///
/// @param groups for each consumer group of the topic, `unread` or `passed`: whether its committed offset is beyond the message
/// @param complete false if a search limit or a permission may hide events
record RocketMqTraceJson(
        List<RocketMqTraceEventJson> events, Map<String, String> groups, boolean complete) {

    static RocketMqTraceJson of(MessageTrace trace) {
        Map<String, String> groups = new TreeMap<>();
        trace.passedByGroup()
                .forEach((group, passed) -> groups.put(group, passed ? "passed" : "unread"));
        return new RocketMqTraceJson(
                trace.events().stream().map(RocketMqTraceEventJson::of).toList(),
                groups,
                trace.isComplete());
    }
}
