package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Check;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.TopologyOutcome.Reason;
import io.mainstay.messaging.queue.leader.CommitResult;
import io.mainstay.messaging.queue.state.PublishReply;

import java.util.ArrayList;
import java.util.List;

/// Encodes and decodes a [SessionResponse]: a kind number, then the record's fields in order. One
/// payload may hold several responses.
final class SessionResponseCodec {

    private static final int SUBSCRIBED = 1;
    private static final int NOT_SUBSCRIBED = 2;
    private static final int DELIVERED = 3;
    private static final int CANCELLED = 4;
    private static final int TIMED_OUT = 5;
    private static final int DONE = 6;
    private static final int REJECTED = 7;
    private static final int GOT = 8;
    private static final int COUNTED = 9;
    private static final int PEEKED = 10;
    private static final int STATS = 11;
    private static final int COMMITTED = 12;
    private static final int PROPOSED = 13;
    private static final int NOT_LEADER = 14;
    private static final int DRAINED = 15;
    private static final int OFFER = 16;
    private static final int OFFER_WITHDRAWN = 17;
    private static final int TOO_LARGE = 18;

    private static final int APPLIED = 0;
    private static final int ACCEPTED = 1;
    private static final int OUTCOME_REJECTED = 2;
    private static final int UNKNOWN = 3;

    private SessionResponseCodec() {}

    static void encode(SessionFieldWriter out, SessionResponse response) {
        switch (response) {
            case SessionResponse.Subscribed(long consumer, long resumePoint) ->
                    out.number(SUBSCRIBED).number(consumer).number(resumePoint);
            case SessionResponse.NotLeader _ -> out.number(NOT_LEADER);
            case SessionResponse.NotSubscribed(long consumer, Reason reason, String message) ->
                    out.number(NOT_SUBSCRIBED)
                            .number(consumer)
                            .number(reason.number())
                            .text(message);
            case SessionResponse.Delivered(long consumer, Delivery delivery) -> {
                out.number(DELIVERED).number(consumer);
                out.delivery(delivery);
            }
            case SessionResponse.Cancelled(long consumer, String why) ->
                    out.number(CANCELLED).number(consumer).text(why);
            case SessionResponse.TimedOut(long consumer, long sequence, long timeoutMs) ->
                    out.number(TIMED_OUT).number(consumer).number(sequence).number(timeoutMs);
            case SessionResponse.Drained(long consumer, long drain) ->
                    out.number(DRAINED).number(consumer).number(drain);
            case SessionResponse.Offer(long consumer, long offer, int bodyBytes) ->
                    out.number(OFFER).number(consumer).number(offer).number(bodyBytes);
            case SessionResponse.OfferWithdrawn(long consumer, long offer) ->
                    out.number(OFFER_WITHDRAWN).number(consumer).number(offer);
            case SessionResponse.TooLarge(long call, int bodyBytes) ->
                    out.number(TOO_LARGE).number(call).number(bodyBytes);
            case SessionResponse.Done(long call) -> out.number(DONE).number(call);
            case SessionResponse.Rejected(long call, Reason reason, String message) ->
                    out.number(REJECTED).number(call).number(reason.number()).text(message);
            case SessionResponse.Got got -> {
                out.number(GOT).number(got.call()).number(got.readyLeft());
                Delivery delivery = got.delivery();
                out.flag(delivery != null);
                if (delivery != null) {
                    out.delivery(delivery);
                }
            }
            case SessionResponse.Counted(long call, long messages) ->
                    out.number(COUNTED).number(call).number(messages);
            case SessionResponse.Peeked(long call, List<Delivery> deliveries) -> {
                out.number(PEEKED).number(call).number(deliveries.size());
                deliveries.forEach(out::delivery);
            }
            case SessionResponse.Stats stats -> {
                out.number(STATS).number(stats.call());
                out.stats(stats.stats());
            }
            case SessionResponse.Committed(long call, CommitResult result) ->
                    out.number(COMMITTED).number(call).number(result.number());
            case SessionResponse.Proposed(long call, ProposalOutcome outcome) -> {
                out.number(PROPOSED).number(call);
                outcome(out, outcome);
            }
        }
    }

    private static void outcome(SessionFieldWriter out, ProposalOutcome outcome) {
        switch (outcome) {
            case ProposalOutcome.Applied(long offset, List<Object> replies) -> {
                out.number(APPLIED).number(offset).number(replies.size());
                replies.forEach(reply -> out.number(((PublishReply) reply).number()));
            }
            case ProposalOutcome.Accepted(long offset) -> out.number(ACCEPTED).number(offset);
            case ProposalOutcome.Rejected(ProposalOutcome.Reason reason, String message) ->
                    out.number(OUTCOME_REJECTED).number(reason.number()).text(message);
            case ProposalOutcome.Unknown(String message) -> out.number(UNKNOWN).text(message);
        }
    }

    static SessionResponse decode(SessionFieldReader in) {
        int kind = in.integer();
        return switch (kind) {
            case SUBSCRIBED -> new SessionResponse.Subscribed(in.number(), in.number());
            case NOT_LEADER -> new SessionResponse.NotLeader();
            case NOT_SUBSCRIBED ->
                    new SessionResponse.NotSubscribed(in.number(), reason(in), in.text());
            case DELIVERED -> new SessionResponse.Delivered(in.number(), in.delivery());
            case CANCELLED -> new SessionResponse.Cancelled(in.number(), in.text());
            case TIMED_OUT -> new SessionResponse.TimedOut(in.number(), in.number(), in.number());
            case DRAINED -> new SessionResponse.Drained(in.number(), in.number());
            case OFFER -> new SessionResponse.Offer(in.number(), in.number(), in.integer());
            case OFFER_WITHDRAWN -> new SessionResponse.OfferWithdrawn(in.number(), in.number());
            case TOO_LARGE -> new SessionResponse.TooLarge(in.number(), in.integer());
            case DONE -> new SessionResponse.Done(in.number());
            case REJECTED -> new SessionResponse.Rejected(in.number(), reason(in), in.text());
            case GOT -> {
                long call = in.number();
                long left = in.number();
                yield new SessionResponse.Got(call, in.flag() ? in.delivery() : null, left);
            }
            case COUNTED -> new SessionResponse.Counted(in.number(), in.number());
            case PEEKED -> {
                long call = in.number();
                List<Delivery> deliveries = new ArrayList<>();
                for (int left = in.count(1); left > 0; left--) {
                    deliveries.add(in.delivery());
                }
                yield new SessionResponse.Peeked(call, deliveries);
            }
            case STATS -> new SessionResponse.Stats(in.number(), in.stats());
            case COMMITTED ->
                    new SessionResponse.Committed(
                            in.number(), NumberedEnum.of(CommitResult.class, in.integer()));
            case PROPOSED -> new SessionResponse.Proposed(in.number(), outcome(in));
            default ->
                    throw new Check.InvariantViolation(
                            "Unknown queue session response kind " + kind);
        };
    }

    private static Reason reason(SessionFieldReader in) {
        return NumberedEnum.of(Reason.class, in.integer());
    }

    private static ProposalOutcome outcome(SessionFieldReader in) {
        int kind = in.integer();
        return switch (kind) {
            case APPLIED -> {
                long offset = in.number();
                List<Object> replies = new ArrayList<>();
                for (int left = in.count(1); left > 0; left--) {
                    replies.add(NumberedEnum.of(PublishReply.class, in.integer()));
                }
                yield new ProposalOutcome.Applied(offset, replies);
            }
            case ACCEPTED -> new ProposalOutcome.Accepted(in.number());
            case OUTCOME_REJECTED ->
                    new ProposalOutcome.Rejected(
                            NumberedEnum.of(ProposalOutcome.Reason.class, in.integer()), in.text());
            case UNKNOWN -> new ProposalOutcome.Unknown(in.text());
            default -> throw new Check.InvariantViolation("Unknown proposal outcome kind " + kind);
        };
    }
}
