package io.mainstay.log.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.log.api.QuotaStore;
import io.mainstay.log.api.QuotaSet;
import io.mainstay.log.command.QuotaCommand;
import io.mainstay.log.state.QuotasMachine;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Implements [QuotaStore] on the `meta` raft group.
final class QuotaService implements QuotaStore {

    private static final long MAX_PENDING_BYTES = 4L << 20;

    private final QuotasMachine machine;
    private final CommandBatcher<String> changes;

    QuotaService(RaftGroup meta, QuotasMachine machine) {
        this.machine = machine;
        this.changes =
                new CommandBatcher<>(meta, MachineId.QUOTAS, MAX_PENDING_BYTES, new ErrorMessageMapper());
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
