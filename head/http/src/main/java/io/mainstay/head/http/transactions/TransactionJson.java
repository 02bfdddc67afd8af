package io.mainstay.head.http.transactions;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.access.api.SecretRedactor;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionMode;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// A global transaction, with its branch calls.
record TransactionJson(
        @JsonUnwrapped TransactionRowJson summary,
        String reason,
        String user,
        String note,
        long timeoutMs,
        @Nullable Long dueMs,
        List<BranchCallJson> calls,
        List<OperatorActionJson> acts) {

    static TransactionJson of(GlobalTransaction transaction, SecretRedactor redactor) {

        return new TransactionJson(
                TransactionRowJson.of(transaction, redactor),
                TransactionRowJson.reasonOf(transaction, redactor),
                transaction.user(),
                transaction.maskedNote(redactor::value),
                transaction.policy().timeoutMs(),
                transaction.dueMs() == Long.MAX_VALUE ? null : transaction.dueMs(),
                calls(transaction, redactor),
                transaction.auditEntries().stream()
                        .map(
                                entry ->
                                        new OperatorActionJson(
                                                entry.atMs(),
                                                entry.user(),
                                                entry.action(),
                                                entry.reason()))
                        .toList());
    }

    private static List<BranchCallJson> calls(
            GlobalTransaction transaction, SecretRedactor redactor) {
        List<BranchCallJson> calls = new ArrayList<>();
        boolean usesCheckBack =
                transaction.mode() == TransactionMode.MESSAGE
                        || transaction.mode() == TransactionMode.WORKFLOW;
        if (usesCheckBack && !transaction.check().target().isEmpty()) {
            calls.add(
                    BranchCallJson.of("00", BranchOperation.CHECK, transaction.check(), redactor));
        }
        for (TransactionBranch branch : transaction.branches()) {
            calls.add(
                    BranchCallJson.of(
                            branch.id(), transaction.mode().forward(), branch.forward(), redactor));
            if (!usesCheckBack) {
                calls.add(
                        BranchCallJson.of(
                                branch.id(),
                                transaction.mode().backward(),
                                branch.backward(),
                                redactor));
            }
        }
        return calls;
    }
}
