package io.mainstay.topics.service;

import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.topics.api.QuotaSet;
import io.mainstay.topics.api.QuotaStore;
import io.mainstay.topics.api.SettingsOutcome;
import io.mainstay.topics.command.QuotaCommand;
import io.mainstay.topics.state.QuotasMachine;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Implements [QuotaStore] on `meta`, the raft group for cluster metadata: reads and changes client
/// quotas.
final class QuotaService implements QuotaStore {

    private static final long MAX_PENDING_BYTES = 4L << 20;

    private final QuotasMachine machine;
    private final CommandWriter<String> changes;

    QuotaService(RaftGroup meta, QuotasMachine machine) {
        this.machine = machine;
        this.changes = new CommandWriter<>(meta, MachineId.QUOTAS, MAX_PENDING_BYTES);
    }

    @Override
    public QuotaSet current() {
        return machine.view();
    }

    @Override
    public CompletableFuture<SettingsOutcome> change(List<Change> updates) {
        CompletableFuture<SettingsOutcome> result = new CompletableFuture<>();
        changes.write(
                new EncodedCommand(
                        QuotaCommand.LEVEL,
                        new QuotaCommand(List.copyOf(updates)).encode(),
                        updates.stream().allMatch(update -> update.value() == null)),
                reply -> result.complete(SettingsOutcomes.of(reply)));
        return result;
    }
}
