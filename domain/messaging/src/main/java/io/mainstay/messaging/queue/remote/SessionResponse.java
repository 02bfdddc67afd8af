package io.mainstay.messaging.queue.remote;

import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.TopologyOutcome.Reason;
import io.mainstay.messaging.queue.leader.CommitResult;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A response or event from a raft group's leader to a session. See [SessionRequest].
sealed interface SessionResponse {

    /// @param resumePoint a stream consumer's start offset, or another consumer's place in the
    ///     subscription order; sent to the next leader after a failover
    record Subscribed(long consumer, long resumePoint) implements SessionResponse {}

    record NotSubscribed(long consumer, Reason reason, String message) implements SessionResponse {}

    record Delivered(long consumer, Delivery delivery) implements SessionResponse {}

    /// The leader has cancelled the subscription without a request.
    record Cancelled(long consumer, String reason) implements SessionResponse {}

    /// Ends the drain of a [SessionRequest.Flow].
    record Drained(long consumer, long drain) implements SessionResponse {}

    /// Asks for a [SessionRequest.Grant], and replaces earlier offers; see [RemoteDeliveryWindow].
    /// Since format level 6.
    record Offer(long consumer, long offer, int bodyBytes) implements SessionResponse {}

    /// Returns a grant that the leader has not used.
    record OfferWithdrawn(long consumer, long offer) implements SessionResponse {}

    record TimedOut(long consumer, long sequence, long timeoutMs) implements SessionResponse {}

    /// The sender is not, or no longer, the raft group's leader. The session has ended.
    record NotLeader() implements SessionResponse {}

    /// The outcome of a [SessionRequest.Propose].
    record Proposed(long call, ProposalOutcome outcome) implements SessionResponse {}

    /// The response to a call.
    sealed interface CallResponse extends SessionResponse {
        long call();
    }

    /// The call succeeded and has no result.
    record Done(long call) implements CallResponse {}

    /// @param message empty if the queue does not exist
    record Rejected(long call, Reason reason, String message) implements CallResponse {}

    /// @param delivery `null` if the queue was empty
    record Got(long call, @Nullable Delivery delivery, long readyLeft) implements CallResponse {}

    record TooLarge(long call, int bodyBytes) implements CallResponse {}

    record Counted(long call, long messages) implements CallResponse {}

    record Peeked(long call, List<Delivery> deliveries) implements CallResponse {}

    record Stats(long call, QueueStats stats) implements CallResponse {}

    record Committed(long call, CommitResult result) implements CallResponse {}
}
