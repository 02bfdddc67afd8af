package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.queue.state.PublishReply;

import java.util.List;

/// Encodes the outcome of a proposal whose replies are all a [PublishReply].
final class ProposalOutcomeCodec {

    private static final int APPLIED = 0;
    private static final int ACCEPTED = 1;
    private static final int REJECTED = 2;
    private static final int UNKNOWN = 3;

    private ProposalOutcomeCodec() {}

    static void write(FieldWriter out, ProposalOutcome outcome) {
        switch (outcome) {
            case ProposalOutcome.Applied(long offset, List<Object> replies) -> {
                out.number(APPLIED).number(offset).count(replies.size());
                replies.forEach(reply -> out.number(((PublishReply) reply).number()));
            }
            case ProposalOutcome.Accepted(long offset) -> out.number(ACCEPTED).number(offset);
            case ProposalOutcome.Rejected(ProposalOutcome.Reason reason, String message) ->
                    out.number(REJECTED).number(reason.number()).text(message);
            case ProposalOutcome.Unknown(String message) -> out.number(UNKNOWN).text(message);
        }
    }

    static ProposalOutcome read(FieldReader in) {
        int kind = (int) in.number();
        return switch (kind) {
            case APPLIED ->
                    new ProposalOutcome.Applied(
                            in.number(),
                            in.list(() -> NumberedEnum.of(PublishReply.class, in.number())));
            case ACCEPTED -> new ProposalOutcome.Accepted(in.number());
            case REJECTED ->
                    new ProposalOutcome.Rejected(
                            NumberedEnum.of(ProposalOutcome.Reason.class, in.number()), in.text());
            case UNKNOWN -> new ProposalOutcome.Unknown(in.text());
            default -> throw new Check.InvariantViolation("Unknown proposal outcome kind " + kind);
        };
    }
}
