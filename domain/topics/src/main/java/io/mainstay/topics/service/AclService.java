package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.topics.api.AclSet;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.command.AclCommand;
import io.mainstay.topics.state.AclsMachine;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Implements [AclStore] on `meta`, the raft group for cluster metadata: reads and changes Kafka
/// ACLs.
final class AclService implements AclStore {

    private static final long MAX_PENDING_BYTES = 4L << 20;

    private final AclsMachine machine;
    private final CommandWriter<String> changes;
    private final StoreMemory memory;

    AclService(RaftGroup meta, AclsMachine machine) {
        this.machine = machine;
        this.memory = meta.memory().store(StoreKind.ACCESS);
        this.changes = new CommandWriter<>(meta, MachineId.ACLS, MAX_PENDING_BYTES);
    }

    @Override
    public AclSet current() {
        return machine.view();
    }

    @Override
    public CompletableFuture<Result<Result.Empty>> change(
            Collection<KafkaAcl> added, Collection<KafkaAcl> removed) {
        long growth =
                added.stream()
                        .filter(acl -> !current().all().contains(acl))
                        .mapToLong(AclsMachine::sizeOf)
                        .sum();
        if (memory.excessWith(growth) instanceof String excess) {
            return CompletableFuture.completedFuture(
                    new Result.Rejected<>(Result.Kind.INVALID, "Change rejected: " + excess));
        }
        CompletableFuture<Result<Result.Empty>> result = new CompletableFuture<>();
        changes.write(
                EncodedCommand.of(
                        AclCommand.CODEC,
                        new AclCommand(List.copyOf(added), List.copyOf(removed)),
                        !removed.isEmpty()),
                reply -> result.complete(SettingsOutcomes.of(reply)));
        return result;
    }
}
