package io.mainstay.transactions.service;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.transactions.api.TransactionDiscrepancy;
import io.mainstay.transactions.finding.command.DiscrepancyCommand;
import io.mainstay.transactions.finding.state.DiscrepancyMachine;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Stores the discrepancies found in services' reports: mismatches between the transaction log and
/// the calls that a service executed. A discrepancy stays until a later report of the service no
/// longer shows it. Thread-safe.
final class DiscrepancyStore {

    private static final int GROUP = GroupKind.DATA.id(1);

    private final ReplicatedService<DiscrepancyMachine, Boolean> table =
            ReplicatedService.builder(
                            MachineId.FINDINGS,
                            group -> group.id() == GROUP,
                            _ -> new DiscrepancyMachine())
                    .replies(FieldCodec.FLAG)
                    .query(TransactionQueries.DISCREPANCIES)
                    .build();

    ReplicatedService<?, ?> service() {
        return table;
    }

    /// @param found all discrepancies of the service; only the first ones are stored
    /// @param done runs when the change is in the log or has failed; after a failure, the next
    ///     report stores it
    void replace(String service, List<TransactionDiscrepancy> found, Runnable done) {
        List<TransactionDiscrepancy> stored =
                found.stream()
                        .limit(DiscrepancyMachine.MAX_PER_SERVICE)
                        .map(
                                each ->
                                        new TransactionDiscrepancy(
                                                service,
                                                each.gid(),
                                                each.branch(),
                                                each.description()))
                        .toList();
        DiscrepancyCommand command = new DiscrepancyCommand(service, stored);
        var replica = table.serving(GROUP);
        if (replica != null && isStored(command, replica.machine().all())) {
            done.run();
        } else {
            table.write(
                    GROUP,
                    EncodedCommand.of(DiscrepancyCommand.CODEC, command, stored.isEmpty()),
                    _ -> done.run());
        }
    }

    private static boolean isStored(DiscrepancyCommand report, List<DiscrepancyCommand> stored) {
        return report.discrepancies().isEmpty()
                ? stored.stream().noneMatch(each -> each.service().equals(report.service()))
                : stored.contains(report);
    }

    /// Returns the discrepancies from the latest report of every service in a namespace.
    CompletableFuture<List<TransactionDiscrepancy>> list(String namespace) {
        return table.read(GROUP, TransactionQueries.DISCREPANCIES, namespace);
    }

    /// Counts the discrepancies in this node's replica of a raft group.
    long localCount(int group) {
        var replica = table.local(group);
        return replica == null
                ? 0
                : replica.machine().all().stream()
                        .mapToLong(each -> each.discrepancies().size())
                        .sum();
    }
}
