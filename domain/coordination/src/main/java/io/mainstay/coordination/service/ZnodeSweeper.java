package io.mainstay.coordination.service;

import io.mainstay.common.Result;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.command.CoordinationCommand.Sweep;
import io.mainstay.coordination.state.NamespaceState;
import io.mainstay.kernel.group.RaftGroup;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Deletes empty containers and expired TTL znodes of one namespace on the leader.
///
/// A pass covers all candidates, in batches that follow each other, so client writes interleave
/// with it. One pass runs at a time.
final class ZnodeSweeper {

    private static final int BATCH_PATHS = 1_000;

    private final NamespaceState state;
    private final RaftGroup group;
    private final BiConsumer<CoordinationCommand, Consumer<Result<Object>>> propose;
    private volatile boolean running;

    ZnodeSweeper(
            NamespaceState state,
            RaftGroup group,
            BiConsumer<CoordinationCommand, Consumer<Result<Object>>> propose) {
        this.state = state;
        this.group = group;
        this.propose = propose;
    }

    boolean isRunning() {
        return running;
    }

    /// Starts a pass. Ticker thread only.
    void start(boolean includeContainers) {
        running = true;
        sweepAfter("", includeContainers);
    }

    private void sweepAfter(String after, boolean includeContainers) {
        group.execute(() -> sweep(after, includeContainers), () -> running = false);
    }

    /// Runs on the apply thread, which owns the machine.
    private void sweep(String after, boolean includeContainers) {
        List<String> paths =
                state.findExpired(group.timeMs(), includeContainers, after, BATCH_PATHS);
        if (paths.isEmpty()) {
            running = false;
            return;
        }
        propose.accept(
                new Sweep(paths),
                outcome -> {
                    if (outcome instanceof Result.Applied(WriteOutcome _)) {
                        sweepAfter(paths.getLast(), includeContainers);
                    } else {
                        running = false;
                    }
                });
    }
}
