package io.mainstay.head.http.transactions;

import io.mainstay.access.api.SecretRedactor;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.BranchOperation;

import org.jspecify.annotations.Nullable;

/// A call to a branch of a transaction.
///
/// @param target empty if there is nothing to call
record BranchCallJson(
        String branch,
        String op,
        String target,
        String state,
        int tries,
        @Nullable Long firstMs,
        @Nullable Long nextMs,
        @Nullable Long endedMs,
        String problem) {

    static BranchCallJson of(
            String branch, BranchOperation op, BranchLeg leg, SecretRedactor redactor) {
        boolean paused = leg.state() == BranchLeg.State.PAUSED;
        return new BranchCallJson(
                branch,
                TransactionCalls.lowerCaseName(op),
                redactor.url(leg.target()),
                TransactionCalls.lowerCaseName(leg.state()),
                leg.attempts(),
                leg.firstAttemptMs() > 0 ? leg.firstAttemptMs() : null,
                leg.atMs() > 0 && paused ? leg.atMs() : null,
                leg.atMs() > 0 && !paused ? leg.atMs() : null,
                redactor.error(leg.problem()));
    }
}
