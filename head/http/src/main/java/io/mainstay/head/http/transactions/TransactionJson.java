package io.mainstay.head.http.transactions;

import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionKind;
import io.mainstay.transactions.api.TransactionMode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Converts distributed transactions to the admin API's JSON.
final class TransactionJson {

    private TransactionJson() {}

    static Map<String, Object> summary(GlobalTransaction transaction) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("gid", transaction.gid());
        fields.put("mode", lowerCaseName(TransactionKind.of(transaction)));
        fields.put("status", lowerCaseName(transaction.status()));
        fields.put("branches", transaction.branches().size());
        fields.put("createdMs", transaction.createdMs());
        fields.put("changedMs", transaction.changedMs());
        fields.put("heldUp", transaction.isStalled());
        fields.put("parked", transaction.isParked());
        fields.put("stopped", transaction.isStopped());
        fields.put("skipped", transaction.hasSkippedCalls());
        fields.put(
                "problem", transaction.hasEnded() ? transaction.reason() : transaction.problem());
        return fields;
    }

    static Map<String, Object> details(GlobalTransaction transaction) {
        Map<String, Object> fields = summary(transaction);
        fields.put("reason", transaction.reason());
        fields.put("user", transaction.user());
        fields.put("note", transaction.note());
        fields.put("timeoutMs", transaction.policy().timeoutMs());
        if (transaction.dueMs() != Long.MAX_VALUE) {
            fields.put("dueMs", transaction.dueMs());
        }
        List<Map<String, Object>> calls = new ArrayList<>();
        boolean usesCheckBack =
                transaction.mode() == TransactionMode.MESSAGE
                        || transaction.mode() == TransactionMode.WORKFLOW;
        if (usesCheckBack && !transaction.check().target().isEmpty()) {
            calls.add(callJson("00", BranchOperation.CHECK, transaction.check()));
        }
        for (TransactionBranch branch : transaction.branches()) {
            calls.add(callJson(branch.id(), transaction.mode().forward(), branch.forward()));
            if (!usesCheckBack) {
                calls.add(callJson(branch.id(), transaction.mode().backward(), branch.backward()));
            }
        }
        fields.put("calls", calls);
        fields.put(
                "acts",
                transaction.auditEntries().stream()
                        .map(
                                action ->
                                        Map.of(
                                                "atMs", action.atMs(),
                                                "user", action.user(),
                                                "what", action.action(),
                                                "reason", action.reason()))
                        .toList());
        return fields;
    }

    private static Map<String, Object> callJson(String branch, BranchOperation op, BranchLeg leg) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("branch", branch);
        fields.put("op", lowerCaseName(op));
        fields.put("target", leg.target());
        fields.put("state", lowerCaseName(leg.state()));
        fields.put("tries", leg.attempts());
        if (leg.firstAttemptMs() > 0) {
            fields.put("firstMs", leg.firstAttemptMs());
        }
        if (leg.atMs() > 0) {
            fields.put(leg.state() == BranchLeg.State.PAUSED ? "nextMs" : "endedMs", leg.atMs());
        }
        fields.put("problem", leg.problem());
        return fields;
    }

    static String lowerCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
