package io.mainstay.transactions.finding.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.transactions.finding.command.DiscrepancyCommand;
import io.mainstay.transactions.state.TableMachine;

import java.nio.ByteBuffer;

/// What the last report of each service left open, in the first raft group with queues.
public final class DiscrepancyMachine extends TableMachine<DiscrepancyCommand, DiscrepancyCommand, Boolean> {

    /// Services that are remembered: those that disagree.
    public static final int MAX_SERVICES = 200;

    /// Of one service; after that nobody reads on.
    public static final int MAX_PER_SERVICE = 50;

    @Override
    public MachineId id() {
        return MachineId.FINDINGS;
    }

    @Override
    public DiscrepancyCommand decode(int version, ByteBuffer command) {
        return DiscrepancyCommand.decode(version, command);
    }

    /// @return whether there was room for it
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

    @Override
    protected void write(FieldWriter out, DiscrepancyCommand report) {
        report.write(out);
    }

    @Override
    protected DiscrepancyCommand read(FieldReader in) {
        return DiscrepancyCommand.read(in);
    }
}
