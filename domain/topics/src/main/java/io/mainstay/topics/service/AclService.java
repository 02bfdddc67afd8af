package io.mainstay.topics.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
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
    private final CommandBatcher<String> changes;

    AclService(RaftGroup meta, AclsMachine machine) {
        this.machine = machine;
        this.changes =
                new CommandBatcher<>(
                        meta, MachineId.ACLS, MAX_PENDING_BYTES, new ErrorMessageMapper());
    }

    @Override
    public AclSet current() {
        return machine.view();
    }

    @Override
    public CompletableFuture<String> change(
            Collection<KafkaAcl> added, Collection<KafkaAcl> removed) {
        CompletableFuture<String> result = new CompletableFuture<>();
        changes.submit(
                AclCommand.LEVEL,
                new AclCommand(List.copyOf(added), List.copyOf(removed)).encode(),
                !removed.isEmpty(),
                result::complete);
        return result;
    }
}
