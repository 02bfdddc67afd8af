package io.mainstay.log.service;

import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.ProposalOutcome;

/// Of machines whose reply is a sentence that says why nothing was done.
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
