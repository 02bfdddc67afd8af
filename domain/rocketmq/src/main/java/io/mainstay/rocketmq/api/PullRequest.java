package io.mainstay.rocketmq.api;

import io.mainstay.topics.api.TopicView;

/// A read from one queue.
///
/// @param maxBytes a soft limit: the first message is returned whatever its size
/// @param waitMs how long to wait for a matching message
public record PullRequest(
        TopicView topic,
        int queue,
        long offset,
        int maxMessages,
        int maxBytes,
        MessageFilter filter,
        long waitMs) {
    public PullRequest withWait(long newWaitMs) {
        return new PullRequest(topic, queue, offset, maxMessages, maxBytes, filter, newWaitMs);
    }
}
