package io.mainstay.transactions.service;

import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.transactions.api.TransactionDiscrepancy;
import io.mainstay.transactions.finding.command.DiscrepancyCommand;
import io.mainstay.transactions.finding.state.DiscrepancyMachine;

import java.util.List;

/// Stores the discrepancies found in services' reports: mismatches between the transaction log and
/// the calls that a service executed. A discrepancy stays until a later report of the service no
/// longer shows it. Thread-safe.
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

    /// @param found all discrepancies of the service; only the first ones are stored
    /// @param done runs when the change is in the log or has failed; after a failure, the next
    ///     report stores it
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

    /// Returns the discrepancies from the latest report of every service.
    List<TransactionDiscrepancy> all() {
        return machine.all().stream().flatMap(each -> each.discrepancies().stream()).toList();
    }
}
