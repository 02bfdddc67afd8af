package io.mainstay.keyspace.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.LargeCommands;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.rules.script.ScriptCommands;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.DatabaseId;
import io.mainstay.keyspace.state.KeyspaceMachine;
import io.mainstay.keyspace.state.KeyspaceState;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.Keyspace;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/// Writes and reads through this node's replica of the keyspace. Thread-safe.
final class KeyspaceReplica {
    private static final Logger LOG = LoggerFactory.getLogger(KeyspaceReplica.class);
    private static final long MAX_PENDING_BYTES = 32L << 20;

    /// Roughly half a minute of scripts.
    private static final long MAX_REPLAY_STEPS = 2_000_000_000L;

    private static final int REPLAY_STEPS_PER_STATE_BYTE = 20;

    final RaftGroup group;
    private final KeyspaceCounters counters;
    final KeyspaceMachine machine;
    final ReadSampler reads = new ReadSampler();

    /// When this node loaded its keys, at its start or from a snapshot.
    volatile long loadedMs;

    private final Clock clock;
    private final FeatureGate features;
    private final ToLongFunction<Execute> sharedLimitBytes;
    private final CommandBatcher<CommandOutcome> batcher;

    /// Confined to the apply thread.
    private long replaySteps;

    /// @param sharedLimitBytes see [KeyspaceNode#limitBytes]
    KeyspaceReplica(
            RaftGroup group,
            KeyspaceMachine machine,
            Clock clock,
            ToLongFunction<Execute> sharedLimitBytes,
            KeyspaceCounters counters,
            FeatureGate features) {
        this.features = features;
        this.counters = counters;
        this.sharedLimitBytes = sharedLimitBytes;
        this.group = group;
        this.machine = machine;
        this.clock = clock;
        this.loadedMs = group.timeMs();
        this.batcher =
                new CommandBatcher<>(
                        group, MachineId.KEYSPACE, MAX_PENDING_BYTES, new ClusterErrors());
    }

    KeyspaceState view() {
        return machine.view();
    }

    /// See [CommandBatcher#hasCapacity].
    boolean hasCapacity(Runnable onCapacity) {
        return batcher.hasCapacity(onCapacity);
    }

    /// Calls `done` once, on any thread.
    void write(
            CommandBatcher.Chain chain,
            KeyspaceCommand command,
            boolean mayUseDiskReserve,
            Consumer<CommandOutcome> done) {
        KeyspaceCommand limited = withinSharedLimit(command);
        ByteBuffer bytes = KeyspaceCommand.CODEC.encode(limited);
        if (bytes.remaining() > LargeCommands.MAX_BYTES) {
            done.accept(CommandOutcome.of(ClusterErrors.tooLarge(LargeCommands.MAX_BYTES)));
        } else {
            batcher.submit(
                    chain,
                    KeyspaceCommand.CODEC.levelOf(limited),
                    bytes,
                    mayUseDiskReserve,
                    observingScript(command, done));
        }
    }

    private static boolean isScript(Execute execute) {
        return !execute.isTransaction()
                && ScriptCommands.isWritingScript(
                        execute.invocations().getFirst().arguments().getFirst());
    }

    private Consumer<CommandOutcome> observingScript(
            KeyspaceCommand command, Consumer<CommandOutcome> done) {
        KeyspaceCommand request =
                command instanceof KeyspaceCommand.Routed routed ? routed.command() : command;
        if (!(request instanceof Execute execute && isScript(execute))) {
            return done;
        }
        return outcome -> {
            counters.failingScripts.onReply(execute, outcome.reply(), clock.nanoTime());
            done.accept(outcome);
        };
    }

    /// Writes a command of the node itself. It shares the clients' proposals unless the disk is full.
    void writeHousekeeping(KeyspaceCommand command, Consumer<Reply> done) {
        write(
                new CommandBatcher.Chain(),
                command,
                false,
                outcome -> {
                    if (ClusterErrors.isDiskFull(outcome)) {
                        write(
                                new CommandBatcher.Chain(),
                                command,
                                true,
                                second -> done.accept(second.reply()));
                    } else {
                        done.accept(outcome.reply());
                    }
                });
    }

    private KeyspaceCommand withinSharedLimit(KeyspaceCommand command) {
        if (command instanceof KeyspaceCommand.Routed routed) {
            return new KeyspaceCommand.Routed(
                    routed.epoch(),
                    routed.slot(),
                    (KeyspaceCommand.OnNamespace) withinSharedLimit(routed.command()));
        }
        if (!(command instanceof Execute execute)) {
            return command;
        }
        long limitBytes = sharedLimitBytes.applyAsLong(execute);
        if (isScript(execute) && features.isEnabled(Feature.SCALED_SCRIPT_LIMITS)) {
            return new KeyspaceCommand.ExecuteScript(limitBytes, execute);
        }
        return limitBytes < view().memory().maxBytes()
                ? new KeyspaceCommand.ExecuteWithin(limitBytes, execute)
                : command;
    }

    /// Runs a read on the view. The caller has passed the read barrier.
    ///
    /// @return null if it must go through the log. It has met a key that has expired by this node's
    ///     clock alone, and a later read on another node could still find that key
    @Nullable CommandOutcome read(Execute command, long epoch, int slot, boolean touchesKeys) {
        KeyspaceState view = view();
        if (view.epochOf(command.namespace()) != epoch) {
            return CommandOutcome.MOVED;
        }
        Execution execution =
                preview(
                        view.keyspace(),
                        new DatabaseId(command.namespace(), command.database()),
                        command.isResp3(),
                        Math.max(view.timeMs(), group.timeMs()));
        execution.confineTo(slot).setTouchesKeys(touchesKeys);
        if (machine.reportsScriptCalls()) {
            execution.collectScriptCalls(Long.MAX_VALUE);
        }
        if (machine.reportsChangedKeys()) {
            execution.collectChangedKeys();
        }
        execution.setPolicies(view.memory().policiesOf(command.namespace()));
        CommandOutcome outcome = CommandOutcome.run(command, execution);
        reads.add(execution);
        counters.hits.add(execution.hits());
        counters.misses.add(execution.misses());
        RuntimeException error = execution.internalError();
        if (error != null) {
            logInternalError(error);
        }
        return execution.latestExpiredDeadlineMs() >= view.timeMs() ? null : outcome;
    }

    /// Starts an execution whose changes are discarded.
    Execution preview(Keyspace keyspace, DatabaseId database, boolean isResp3, long timeMs) {
        Execution execution =
                new Execution(
                        keyspace,
                        database.namespace(),
                        database.number(),
                        isResp3,
                        timeMs,
                        clock.nanoTime(),
                        Long.MAX_VALUE,
                        Budget.forHeap(view().memory().smallestHeapBytes()));
        execution.setClients(view().clients());
        return execution;
    }

    /// Starts an execution on a database that has only this entry.
    Execution previewOf(KeyEntry entry, DatabaseId database, boolean isResp3) {
        Execution execution =
                preview(KeyspaceState.INITIAL.keyspace(), database, isResp3, view().timeMs());
        execution.put(entry.key(), entry.value(), KeyEntry.NO_DEADLINE);
        return execution;
    }

    /// Runs a blocked `XREAD` on the stream that has woken it.
    CommandOutcome readStream(KeyEntry stream, Execute retry) {
        return CommandOutcome.run(
                retry,
                previewOf(
                        stream,
                        new DatabaseId(retry.namespace(), retry.database()),
                        retry.isResp3()));
    }

    /// Requests a snapshot after much work. A short log of slow scripts would otherwise delay a restart.
    void limitReplayTime(long appliedSteps) {
        replaySteps += appliedSteps;
        if (replaySteps
                > MAX_REPLAY_STEPS + REPLAY_STEPS_PER_STATE_BYTE * view().keyspace().usedBytes()) {
            replaySteps = 0;
            group.requestSnapshot();
        }
    }

    static void logInternalError(RuntimeException error) {
        LOG.error("A Redis command failed and had no effect; please report this", error);
    }
}
