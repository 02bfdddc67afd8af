package io.mainstay.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.ReconciliationReport;
import io.mainstay.transactions.api.ReconciliationReport.Row;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDiscrepancy;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;

import org.junit.jupiter.api.Test;

import java.util.List;

class TransactionReconcilerTest {

    private static final long NOW = 10_000_000;
    private static final long HOUR = 3_600_000;

    private static BranchLeg leg(String path, BranchLeg.State state) {
        return new BranchLeg("lb://STOCK/" + path, state, 1, 0, 0, 0, "");
    }

    private static GlobalTransaction ended(
            String gid,
            TransactionMode mode,
            TransactionStatus status,
            BranchLeg forth,
            BranchLeg back,
            long endedMs) {
        return new GlobalTransaction(
                gid,
                1,
                mode,
                status,
                TransactionPolicy.DEFAULT,
                BranchLeg.to(""),
                "",
                "",
                List.of(new TransactionBranch("01", "", List.of(), forth, back)),
                "",
                List.of(),
                endedMs - 100,
                endedMs,
                Long.MAX_VALUE);
    }

    private static List<String> discrepancies(
            GlobalTransaction log, boolean complete, Row... rows) {
        return TransactionReconciler.reconcile(
                        new ReconciliationReport("lb://stock", HOUR, 0, List.of(rows)),
                        new TransactionReconciler.LogView(
                                List.of(log), gid -> gid.equals(log.gid()), complete, NOW))
                .stream()
                .map(TransactionDiscrepancy::description)
                .toList();
    }

    @Test
    void confirmedBranchNeedsABarrierRow() {
        GlobalTransaction paid =
                ended(
                        "paid",
                        TransactionMode.TCC,
                        TransactionStatus.SUCCEEDED,
                        leg("confirm", BranchLeg.State.SUCCEEDED),
                        leg("cancel", BranchLeg.State.WAITING),
                        NOW - 60_000);
        assertThat(discrepancies(paid, true, new Row("paid", "01", "confirm"))).isEmpty();
        assertThat(discrepancies(paid, true, new Row("paid", "01", "try")))
                .containsExactly(
                        "the service responded to 'confirm' with success, but has no barrier row for it");
        // The next report contains the row.
        assertThat(discrepancies(paid, true, new Row("paid", "01", "confirm"))).isEmpty();
    }

    @Test
    void stoppedTransactionIsReportedAsNotRolledBack() {
        GlobalTransaction stopped =
                ended(
                        "stopped",
                        TransactionMode.SAGA,
                        TransactionStatus.FAILED,
                        leg("take", BranchLeg.State.SUCCEEDED),
                        leg("put-back", BranchLeg.State.PARKED),
                        NOW - 60_000);
        assertThat(discrepancies(stopped, true, new Row("stopped", "01", "action")))
                .containsExactly(
                        "the transaction failed, but the service executed 'action' without 'compensate'");
        assertThat(
                        discrepancies(
                                stopped,
                                true,
                                new Row("stopped", "01", "action"),
                                new Row("stopped", "01", "compensate")))
                .isEmpty();
    }

    @Test
    void unknownGidIsReportedOnlyIfNothingWasPurged() {
        GlobalTransaction other =
                ended(
                        "other",
                        TransactionMode.SAGA,
                        TransactionStatus.SUCCEEDED,
                        BranchLeg.to("http://elsewhere/take"),
                        BranchLeg.to(""),
                        NOW - 60_000);
        assertThat(discrepancies(other, false, new Row("lost", "01", "action"))).isEmpty();
        assertThat(discrepancies(other, true, new Row("lost", "01", "action")))
                .containsExactly(
                        "the service executed 'action' for a transaction that is not in the log");
    }

    /// The service may have read its barrier rows before the transaction ended.
    @Test
    void recentlyEndedTransactionIsLeftForTheNextReport() {
        GlobalTransaction fresh =
                ended(
                        "fresh",
                        TransactionMode.TCC,
                        TransactionStatus.SUCCEEDED,
                        leg("confirm", BranchLeg.State.SUCCEEDED),
                        leg("cancel", BranchLeg.State.WAITING),
                        NOW - 500);
        assertThat(discrepancies(fresh, true)).isEmpty();
    }
}
