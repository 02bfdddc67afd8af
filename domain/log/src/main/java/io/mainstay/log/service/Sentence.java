package io.mainstay.log.service;

import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.ProposalOutcome;

/// Of machines whose reply is a sentence that says why nothing was done.
final class Sentence implements FailureReplyFactory<String> {

    @Override
    public String rejected(ProposalOutcome.Rejected refused) {
        return refused.message();
    }

    @Override
    public String unknown(String message) {
        return message;
    }
}
