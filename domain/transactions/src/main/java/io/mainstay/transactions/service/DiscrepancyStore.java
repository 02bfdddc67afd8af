package io.mainstay.transactions.service;

import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.transactions.api.TransactionDiscrepancy;
import io.mainstay.transactions.finding.command.DiscrepancyCommand;
import io.mainstay.transactions.finding.state.DiscrepancyMachine;

import java.util.List;

/// What services' reports have brought to light: open until the service's next report, which no longer has it if it was mended. Thread-safe.
final class DiscrepancyStore {

    private final DiscrepancyMachine machine = new DiscrepancyMachine();
    private final FirstGroupTable<Boolean> table =
            new FirstGroupTable<>(machine, DiscrepancyCommand.LEVEL, _ -> false, _ -> false);

    List<StateMachine<?, ?>> machines(GroupInfo group) {
        return table.machines(group);
    }

    void start(RaftGroups groups) {
        table.start(groups);
    }

    /// @param found all of the service; the first of them are kept
    /// @param done runs when the log has it, or cannot take it: the next report says it again
    void replace(String service, List<TransactionDiscrepancy> found, Runnable done) {
        List<TransactionDiscrepancy> stored =
                found.subList(0, Math.min(DiscrepancyMachine.MAX_PER_SERVICE, found.size()));
        DiscrepancyCommand command = new DiscrepancyCommand(service, stored);
        boolean isUnchanged =
                stored.isEmpty()
                        ? machine.all().stream().noneMatch(each -> each.service().equals(service))
                        : machine.all().contains(command);
        if (isUnchanged) {
            done.run();
        } else {
            table.submit(command.encode(), stored.isEmpty(), _ -> done.run());
        }
    }

    /// What the last reports of all services left open.
    List<TransactionDiscrepancy> all() {
        return machine.all().stream().flatMap(each -> each.discrepancies().stream()).toList();
    }
}
