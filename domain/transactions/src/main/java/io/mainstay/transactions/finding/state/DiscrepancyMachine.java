package io.mainstay.transactions.finding.state;

import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.TableMachine;
import io.mainstay.transactions.finding.command.DiscrepancyCommand;

/// Stores the discrepancies from each service's latest report: mismatches between the transaction
/// log and the calls that the service executed. Hosted in the first data raft group.
public final class DiscrepancyMachine
        extends TableMachine<DiscrepancyCommand, DiscrepancyCommand, Boolean> {

    /// The limit on stored services. Only services with discrepancies are stored.
    public static final int MAX_SERVICES = 200;

    /// The limit on stored discrepancies per service; an operator would not read more.
    public static final int MAX_PER_SERVICE = 50;

    public DiscrepancyMachine() {
        super(MachineId.FINDINGS, DiscrepancyCommand.CODEC, DiscrepancyCommand.CODEC);
    }

    /// @return `false` if the table is full
    @Override
    public Applied<Boolean> apply(long offset, long timeMs, DiscrepancyCommand report) {
        if (report.discrepancies().isEmpty()) {
            remove(report.service());
        } else if (find(report.service()) == null && size() >= MAX_SERVICES) {
            return Applied.of(false);
        } else {
            put(report);
        }
        return Applied.of(true);
    }

    @Override
    protected String nameOf(DiscrepancyCommand report) {
        return report.service();
    }
}
