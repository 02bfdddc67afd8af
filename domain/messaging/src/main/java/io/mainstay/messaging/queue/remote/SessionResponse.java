package io.mainstay.messaging.queue.remote;

import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.TopologyOutcome.Reason;
import io.mainstay.messaging.queue.leader.CommitResult;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// What a session hears from the node that leads its raft group: see [SessionRequest].
sealed interface SessionResponse {

    /// @param resumePoint of a reader of a stream the offset that it begins with, of other
    ///     consumers when they came: a later leader is told it
    record Subscribed(long consumer, long resumePoint) implements SessionResponse {}

    record NotSubscribed(long consumer, Reason reason, String message) implements SessionResponse {}

    record Delivered(long consumer, Delivery delivery) implements SessionResponse {}

    /// The subscription ended without being asked to.
    record Cancelled(long consumer, String reason) implements SessionResponse {}

    record TimedOut(long consumer, long sequence, long timeoutMs) implements SessionResponse {}

    /// This node does not lead the raft group, or does so no more: the session is over.
    record NotLeader() implements SessionResponse {}

    /// What became of an [SessionRequest.Propose].
    record Proposed(long call, ProposalOutcome outcome) implements SessionResponse {}

    /// The answer to a call.
    sealed interface CallResponse extends SessionResponse {
        long call();
    }

    /// It is done, and there is nothing to say.
    record Done(long call) implements CallResponse {}

    /// @param message empty: there is no such queue
    record Rejected(long call, Reason reason, String message) implements CallResponse {}

    /// @param delivery `null`: there was none
    record Got(long call, @Nullable Delivery delivery, long readyLeft) implements CallResponse {}

    record Counted(long call, long messages) implements CallResponse {}

    record Peeked(long call, List<Delivery> deliveries) implements CallResponse {}

    record Stats(long call, QueueStats stats) implements CallResponse {}

    record Committed(long call, CommitResult result) implements CallResponse {}
}
