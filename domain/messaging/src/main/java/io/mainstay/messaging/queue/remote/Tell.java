package io.mainstay.messaging.queue.remote;

import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.TopologyOutcome.Reason;
import io.mainstay.messaging.queue.leader.CommitResult;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// What a session hears from the node that leads its raft group: see [Ask].
sealed interface Tell {

    /// @param place of a reader of a stream the offset that it begins with, of other consumers when they came: a later leader is told it
    record Subscribed(long consumer, long place) implements Tell {}

    record NotSubscribed(long consumer, Reason reason, String message) implements Tell {}

    record Delivered(long consumer, Delivery delivery) implements Tell {}

    /// The subscription ended without being asked to.
    record Ended(long consumer, String why) implements Tell {}

    record TimedOut(long consumer, long sequence, long timeoutMs) implements Tell {}

    /// This node does not lead the raft group, or does so no more: the session is over.
    record Away() implements Tell {}

    /// What became of an [Ask.Propose].
    record Proposed(long call, ProposalOutcome outcome) implements Tell {}

    /// The answer to a call.
    sealed interface Answer extends Tell {
        long call();
    }

    /// It is done, and there is nothing to say.
    record Done(long call) implements Answer {}

    /// @param message empty: there is no such queue
    record Refused(long call, Reason reason, String message) implements Answer {}

    /// @param delivery `null`: there was none
    record Got(long call, @Nullable Delivery delivery, long readyLeft) implements Answer {}

    record Counted(long call, long messages) implements Answer {}

    record Peeked(long call, List<Delivery> deliveries) implements Answer {}

    record Stats(long call, QueueStats stats) implements Answer {}

    record Committed(long call, CommitResult result) implements Answer {}
}
