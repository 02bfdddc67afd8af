package io.mainstay.head.http;

import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.TransactionKind;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Transactions as the admin API shows them.
final class TransactionJson {

    private TransactionJson() {}

    static Map<String, Object> row(GlobalTransaction of) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("gid", of.gid());
        fields.put("mode", word(TransactionKind.of(of)));
        fields.put("status", word(of.status()));
        fields.put("branches", of.branches().size());
        fields.put("createdMs", of.createdMs());
        fields.put("changedMs", of.changedMs());
        fields.put("heldUp", of.isStalled());
        fields.put("parked", of.isParked());
        fields.put("stopped", of.isStopped());
        fields.put("skipped", of.hasSkippedCalls());
        fields.put("problem", of.hasEnded() ? of.reason() : of.problem());
        return fields;
    }

    static Map<String, Object> whole(GlobalTransaction of) {
        Map<String, Object> fields = row(of);
        fields.put("reason", of.reason());
        fields.put("user", of.user());
        fields.put("note", of.note());
        fields.put("timeoutMs", of.policy().timeoutMs());
        if (of.dueMs() != Long.MAX_VALUE) {
            fields.put("dueMs", of.dueMs());
        }
        List<Map<String, Object>> calls = new ArrayList<>();
        boolean asks = of.mode() == TransactionMode.MESSAGE || of.mode() == TransactionMode.WORKFLOW;
        if (asks && !of.check().target().isEmpty()) {
            calls.add(call("00", BranchOperation.CHECK, of.check()));
        }
        for (TransactionBranch branch : of.branches()) {
            calls.add(call(branch.id(), of.mode().forward(), branch.forward()));
            if (!asks) {
                calls.add(call(branch.id(), of.mode().backward(), branch.backward()));
            }
        }
        fields.put("calls", calls);
        fields.put(
                "acts",
                of.auditEntries().stream()
                        .map(
                                act ->
                                        Map.of(
                                                "atMs", act.atMs(),
                                                "user", act.user(),
                                                "what", act.action(),
                                                "reason", act.reason()))
                        .toList());
        return fields;
    }

    private static Map<String, Object> call(String branch, BranchOperation op, BranchLeg leg) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("branch", branch);
        fields.put("op", word(op));
        fields.put("target", leg.target());
        fields.put("state", word(leg.state()));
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

    static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
