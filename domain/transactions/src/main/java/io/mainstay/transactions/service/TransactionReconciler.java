package io.mainstay.transactions.service;

import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.ReconciliationReport;
import io.mainstay.transactions.api.ReconciliationReport.Row;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDiscrepancy;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionStatus;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/// Compares a service's reconciliation report, which lists the calls that it executed in a time
/// window, with the transaction log.
final class TransactionReconciler {

    /// The limit per report.
    private static final int MAX_DISCREPANCIES = 1_000;

    /// The maximum difference between the timestamps of a barrier row and its transaction.
    private static final long MARGIN_MS = 1_000;

    private TransactionReconciler() {}

    /// The transactions in the log.
    ///
    /// @param all includes those that began and ended in the report's window; unordered
    /// @param exists tests a gid of the report
    /// @param isComplete whether no transaction in the report's window has been purged
    record LogView(
            Iterable<GlobalTransaction> all,
            Predicate<String> exists,
            boolean isComplete,
            long nowMs) {}

    static List<TransactionDiscrepancy> reconcile(ReconciliationReport report, LogView log) {
        List<TransactionDiscrepancy> found = new ArrayList<>();
        Set<Row> rows = new HashSet<>(report.rows());
        long untilMs = log.nowMs - report.ageMs() - MARGIN_MS;
        long fromMs = log.nowMs - report.ageMs() - report.windowMs() + MARGIN_MS;
        for (GlobalTransaction each : log.all) {
            if (each.hasEnded()
                    && each.mode() != TransactionMode.XA
                    && each.mode() != TransactionMode.STATE_MACHINE
                    && each.mode() != TransactionMode.WORKFLOW
                    && each.createdMs() >= fromMs
                    && each.changedMs() <= untilMs) {
                each.branches()
                        .forEach(
                                branch -> checkBranch(report.service(), each, branch, rows, found));
            }
        }
        if (log.isComplete) {
            for (Row row : report.rows()) {
                if (!log.exists.test(row.gid())) {
                    found.add(
                            new TransactionDiscrepancy(
                                    report.service(),
                                    row.gid(),
                                    row.branch(),
                                    "the service executed '%s' for a transaction that is not in the log"
                                            .formatted(row.op())));
                }
            }
        }
        return List.copyOf(found.subList(0, Math.min(MAX_DISCREPANCIES, found.size())));
    }

    private static void checkBranch(
            String service,
            GlobalTransaction transaction,
            TransactionBranch branch,
            Set<Row> rows,
            List<TransactionDiscrepancy> found) {
        boolean isForward = transaction.status() == TransactionStatus.SUCCEEDED;
        BranchLeg leg = isForward ? branch.forward() : branch.backward();
        TransactionMode mode = transaction.mode();
        if (!belongsTo(service, leg.target())) {
            return;
        }
        String expectedOp = opName(isForward ? mode.forward() : mode.backward());
        boolean isReported = rows.contains(new Row(transaction.gid(), branch.id(), expectedOp));
        if (leg.state() == BranchLeg.State.SUCCEEDED && !isReported) {
            found.add(
                    new TransactionDiscrepancy(
                            service,
                            transaction.gid(),
                            branch.id(),
                            "the service responded to '%s' with success, but has no barrier row for it"
                                    .formatted(expectedOp)));
        }
        String firstPhaseOp = mode == TransactionMode.TCC ? "try" : opName(BranchOperation.ACTION);
        if (!isForward
                && !isReported
                && leg.state() != BranchLeg.State.SUCCEEDED
                && rows.contains(new Row(transaction.gid(), branch.id(), firstPhaseOp))) {
            found.add(
                    new TransactionDiscrepancy(
                            service,
                            transaction.gid(),
                            branch.id(),
                            "the transaction failed, but the service executed '%s' without '%s'"
                                    .formatted(firstPhaseOp, expectedOp)));
        }
    }

    private static String opName(BranchOperation op) {
        return op.name().toLowerCase(Locale.ROOT);
    }

    private static boolean belongsTo(String service, String target) {
        String prefix = service.endsWith("/") ? service : service + "/";
        return target.regionMatches(true, 0, prefix, 0, prefix.length());
    }
}
