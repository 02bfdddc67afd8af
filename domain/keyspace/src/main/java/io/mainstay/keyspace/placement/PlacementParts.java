package io.mainstay.keyspace.placement;

import io.mainstay.common.Result;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.KeyspaceMachine;
import io.mainstay.platform.Clock;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// The parts of a node that place and move keys.
///
/// @param sharedLimitBytes the memory that the other stores leave for keys
/// @param loop runs the [ShardController] and the [SlotMover]s, one task at a time
public record PlacementParts(
        ReplicatedService<KeyspaceMachine, CommandOutcome> keys,
        KeyDirectory directory,
        KeyGroups groups,
        UsageTracker usage,
        LongSupplier sharedLimitBytes,
        Clock clock,
        Executor loop) {

    /// Starts the work of a group's leader.
    public AutoCloseable lead(LeaderContext<KeyspaceMachine, CommandOutcome> term) {
        MoveScheduler moves = new MoveScheduler(this, term);
        ShardController controller =
                term.replica().id() == groups.home()
                        ? new ShardController(this, term.replica().machine())
                        : null;
        AtomicBoolean isQueued = new AtomicBoolean();
        Runnable work =
                () -> {
                    isQueued.set(false);
                    moves.tick();
                    if (controller != null) {
                        controller.tick();
                    }
                };
        term.every(
                ServiceRuntime.TICK,
                () -> {
                    if ((groups.spreadsNamespaces() || !directory.rows().isEmpty())
                            && !isQueued.getAndSet(true)) {
                        loop.execute(work);
                    }
                });
        return moves;
    }

    /// Writes to a group on any node, and calls `done` on the loop.
    void write(int group, KeyspaceCommand.MoveStep step, Consumer<Result<CommandOutcome>> done) {
        keys.write(group, encode(step), onLoop(done));
    }

    static EncodedCommand encode(KeyspaceCommand.MoveStep step) {
        return EncodedCommand.of(
                KeyspaceCommand.CODEC, step, !(step instanceof KeyspaceCommand.ImportChunk));
    }

    <T> Consumer<T> onLoop(Consumer<T> action) {
        return value -> loop.execute(() -> action.accept(value));
    }
}
