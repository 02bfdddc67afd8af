package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueConsumer;

import org.jspecify.annotations.Nullable;

/// What a consumer brings that was subscribed before, at an earlier leader or in another session of
/// this one.
///
/// @param consumer that it was in that session, if this node leads the queue since then
/// @param resumePoint see [LocalQueueSession#resumePoint]
/// @param cancelled it is cancelled, and has something in hand
/// @param unacked ranges: first and last sequence of each that it was given and has not settled
/// @param acknowledged likewise, of those that it acknowledged lately: the leader may not have
///     heard of that, or not have written it down
public record ResumeState(
        @Nullable QueueConsumer consumer,
        long resumePoint,
        boolean cancelled,
        long[] unacked,
        long[] acknowledged) {

    @Nullable QueueConsumerState previousState() {
        return consumer instanceof ConsumerHandle handle ? handle.state() : null;
    }
}
