package io.mainstay.messaging.queue.remote;

import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.FieldOrder;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.queue.leader.CommitResult;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A response or event from a raft group's leader to a session. See [SessionRequest].
@Encoded
sealed interface SessionResponse {

    FieldCodec<SessionResponse> CODEC = FieldCodec.of(SessionResponse.class);

    /// @param resumePoint a stream consumer's start offset, or another consumer's place in the
    ///     subscription order; sent to the next leader after a failover
    @Tag(1)
    record Subscribed(long consumer, long resumePoint) implements SessionResponse {}

    @Tag(2)
    record NotSubscribed(long consumer, MessagingError reason, String message)
            implements SessionResponse {}

    @Tag(3)
    record Delivered(long consumer, Delivery delivery) implements SessionResponse {}

    /// The leader has cancelled the subscription without a request.
    @Tag(4)
    record Cancelled(long consumer, String reason) implements SessionResponse {}

    /// Ends the drain of a [SessionRequest.Flow].
    @Tag(15)
    record Drained(long consumer, long drain) implements SessionResponse {}

    /// Asks for a [SessionRequest.Grant], and replaces earlier offers; see [RemoteDeliveryWindow].
    @Tag(16)
    record Offer(long consumer, long offer, int bodyBytes) implements SessionResponse {}

    /// Returns a grant that the leader has not used.
    @Tag(17)
    record OfferWithdrawn(long consumer, long offer) implements SessionResponse {}

    /// Reports whether another consumer is the single active one.
    @Tag(19)
    record Standby(long consumer, boolean isStandby) implements SessionResponse {}

    @Tag(5)
    record TimedOut(long consumer, long sequence, long timeoutMs) implements SessionResponse {}

    /// The sender is not, or no longer, the raft group's leader. The session has ended.
    @Tag(14)
    record NotLeader() implements SessionResponse {}

    /// The outcome of a [SessionRequest.Propose].
    @Tag(13)
    record Proposed(long call, @CodedBy(ProposalOutcomeCodec.class) ProposalOutcome outcome)
            implements SessionResponse {}

    /// The response to a call.
    sealed interface CallResponse extends SessionResponse {
        long call();
    }

    /// The call succeeded and has no result.
    @Tag(6)
    record Done(long call) implements CallResponse {}

    /// @param message empty if the queue does not exist
    @Tag(7)
    record Rejected(long call, MessagingError reason, String message) implements CallResponse {}

    /// @param delivery `null` if the queue was empty
    @Tag(8)
    @FieldOrder({"call", "readyLeft", "delivery"})
    record Got(long call, @Nullable Delivery delivery, long readyLeft) implements CallResponse {}

    @Tag(18)
    record TooLarge(long call, int bodyBytes) implements CallResponse {}

    @Tag(9)
    record Counted(long call, long messages) implements CallResponse {}

    @Tag(10)
    record Peeked(long call, List<Delivery> deliveries) implements CallResponse {}

    @Tag(11)
    record Stats(long call, QueueStats stats) implements CallResponse {}

    @Tag(12)
    record Committed(long call, CommitResult result) implements CallResponse {}
}
