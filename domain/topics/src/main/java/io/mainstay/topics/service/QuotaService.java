package io.mainstay.topics.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.topics.api.QuotaSet;
import io.mainstay.topics.api.QuotaStore;
import io.mainstay.topics.command.QuotaCommand;
import io.mainstay.topics.state.QuotasMachine;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Implements [QuotaStore] on `meta`, the raft group for cluster metadata: reads and changes client
/// quotas.
final class QuotaService implements QuotaStore {

    private static final long MAX_PENDING_BYTES = 4L << 20;

    private final QuotasMachine machine;
    private final CommandBatcher<String> changes;

    QuotaService(RaftGroup meta, QuotasMachine machine) {
        this.machine = machine;
        this.changes =
                new CommandBatcher<>(
                        meta, MachineId.QUOTAS, MAX_PENDING_BYTES, new ErrorMessageMapper());
    }

    @Override
    public QuotaSet current() {
        return machine.view();
    }

    @Override
    public CompletableFuture<String> change(List<Change> updates) {
        CompletableFuture<String> result = new CompletableFuture<>();
        changes.submit(
                QuotaCommand.LEVEL,
                new QuotaCommand(List.copyOf(updates)).encode(),
                updates.stream().allMatch(update -> update.value() == null),
                result::complete);
        return result;
    }
}
