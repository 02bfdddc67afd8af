package io.mainstay.coordination.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.ProposalOutcome;

/// Replaces the state machine's reply when a proposal was rejected or its outcome is unknown.
///
/// @param mayHaveApplied true if the outcome is unknown, false if the proposal was rejected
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
