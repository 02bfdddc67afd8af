package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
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
    private final CommandWriter<String> changes;
    private final StoreMemory memory;

    QuotaService(RaftGroup meta, QuotasMachine machine) {
        this.machine = machine;
        this.memory = meta.memory().store(StoreKind.ACCESS);
        this.changes = new CommandWriter<>(meta, MachineId.QUOTAS, MAX_PENDING_BYTES);
    }

    @Override
    public QuotaSet current() {
        return machine.view();
    }

    @Override
    public CompletableFuture<Result<Result.Empty>> change(List<Change> updates) {
        long growth =
                updates.stream()
                        .filter(
                                update ->
                                        update.value() != null
                                                && !current().all().containsKey(update.entity()))
                        .mapToLong(update -> QuotasMachine.sizeOf(update.entity()))
                        .sum();
        if (memory.excessWith(growth) instanceof String excess) {
            return CompletableFuture.completedFuture(
                    new Result.Rejected<>(Result.Kind.INVALID, "Change rejected: " + excess));
        }
        CompletableFuture<Result<Result.Empty>> result = new CompletableFuture<>();
        changes.write(
                EncodedCommand.of(
                        QuotaCommand.CODEC,
                        new QuotaCommand(List.copyOf(updates)),
                        updates.stream().allMatch(update -> update.value() == null)),
                reply -> result.complete(SettingsOutcomes.of(reply)));
        return result;
    }
}
