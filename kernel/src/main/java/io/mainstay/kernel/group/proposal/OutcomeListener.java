package io.mainstay.kernel.group.proposal;

import io.mainstay.kernel.group.ProposalOutcome;

/// Receives the outcome of a proposal that waits for its log entry.
public interface OutcomeListener {
    void onOutcome(ProposalOutcome outcome);
}
