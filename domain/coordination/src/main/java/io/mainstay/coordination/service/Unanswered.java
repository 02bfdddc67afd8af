package io.mainstay.coordination.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.ProposalOutcome;

/// Takes the place of a machine's reply where there is none.
///
/// @param happened whether it may have
record Unanswered(boolean happened, String message) {

    static final CommandBatcher.FailureReplyFactory<Object> REPLIES =
            new CommandBatcher.FailureReplyFactory<>() {
                @Override
                public Object rejected(ProposalOutcome.Rejected refused) {
                    return new Unanswered(false, refused.message());
                }

                @Override
                public Object unknown(String message) {
                    return new Unanswered(true, message);
                }
            };
}
