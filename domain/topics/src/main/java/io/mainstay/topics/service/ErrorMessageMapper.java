package io.mainstay.topics.service;

import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.ProposalOutcome;

/// Maps a rejected or unknown proposal to its error message, for state machines whose reply is such
/// a message.
final class ErrorMessageMapper implements FailureReplyFactory<String> {

    @Override
    public String rejected(ProposalOutcome.Rejected rejected) {
        return rejected.message();
    }

    @Override
    public String unknown(String message) {
        return message;
    }
}
