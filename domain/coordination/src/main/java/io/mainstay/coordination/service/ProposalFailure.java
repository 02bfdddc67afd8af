package io.mainstay.coordination.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.ProposalOutcome;

/// Takes the place of a machine's reply where there is none.
///
/// @param mayHaveApplied whether it may have
record ProposalFailure(boolean mayHaveApplied, String message) {

    static final CommandBatcher.FailureReplyFactory<Object> FACTORY =
            new CommandBatcher.FailureReplyFactory<>() {
                @Override
                public Object rejected(ProposalOutcome.Rejected rejected) {
                    return new ProposalFailure(false, rejected.message());
                }

                @Override
                public Object unknown(String message) {
                    return new ProposalFailure(true, message);
                }
            };
}
