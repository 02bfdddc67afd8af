package io.mainstay.head.http.rocketmq;

import io.mainstay.rocketmq.admin.MessageTrace;

/// An event in the life of a message.
///
/// @param group the producer group or consumer group; may be empty
/// @param client the client's address; may be empty
record RocketMqTraceEventJson(
        long timeMs, String event, String group, String client, String detail) {

    static RocketMqTraceEventJson of(MessageTrace.Event event) {
        return new RocketMqTraceEventJson(
                event.timeMs(), event.type(), event.group(), event.client(), event.detail());
    }
}
