package io.mainstay.head.http.transactions;

import io.mainstay.access.api.SecretRedactor;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionKind;

/// A global transaction, as listed.
///
/// @param inDoubt whether a restore has parked it
/// @param stopped whether an operator ended it without calls to its remaining branches
/// @param skipped whether an operator skipped one of its calls
record TransactionRowJson(
        String gid,
        String mode,
        String status,
        int branches,
        long createdMs,
        long changedMs,
        boolean heldUp,
        boolean parked,
        boolean inDoubt,
        boolean stopped,
        boolean skipped,
        String problem) {

    static TransactionRowJson of(GlobalTransaction transaction, SecretRedactor redactor) {

        return new TransactionRowJson(
                transaction.gid(),
                TransactionCalls.lowerCaseName(TransactionKind.of(transaction)),
                TransactionCalls.lowerCaseName(transaction.status()),
                transaction.branches().size(),
                transaction.createdMs(),
                transaction.changedMs(),
                transaction.isStalled(),
                transaction.isParked(),
                transaction.isInDoubt(),
                transaction.isStopped(),
                transaction.hasSkippedCalls(),
                transaction.hasEnded()
                        ? reasonOf(transaction, redactor)
                        : transaction.isInDoubt()
                                ? transaction.problem()
                                : redactor.error(transaction.problem()));
    }

    static String reasonOf(GlobalTransaction transaction, SecretRedactor redactor) {
        return transaction.hasGeneratedReason()
                ? redactor.error(transaction.reason())
                : redactor.value(transaction.reason());
    }
}
