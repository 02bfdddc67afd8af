package io.mainstay.coordination.service;

import io.mainstay.common.Result;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.ImportOutcome;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.SessionWriter;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.command.CoordinationCommand.Import;
import io.mainstay.coordination.command.CoordinationCommand.Write;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.coordination.watch.WatchManager;
import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Submits the znode writes and imports of one namespace, within the node's limits on command size
/// and memory. Thread-safe.
final class ZnodeWriteService {

    private static final Logger LOG = LoggerFactory.getLogger(ZnodeWriteService.class);

    private static final long WARNING_INTERVAL_NANOS = 10_000_000_000L;
    private static final ZnodeChangeResult OVER_QUOTA =
            new ZnodeChangeResult.Failed(CoordinationError.NAMESPACE_QUOTA_EXCEEDED);

    private final CoordinationMachine machine;
    private final WatchManager watches;
    private final CommandWriter<Object> commands;
    private final NamespaceCommands scope;
    private final StoreMemory memory;
    private final Clock clock;

    /// The kernel rejects a large command when too many are in flight, and that costs a ZooKeeper
    /// client its connection. Writers wait for this smaller pool instead.
    private final MemoryPool largeWrites;

    /// The time at which a rejected write was last logged. A race only logs one extra line.
    private volatile long warnedAtNanos;

    ZnodeWriteService(
            CoordinationMachine machine,
            WatchManager watches,
            CommandWriter<Object> commands,
            NamespaceCommands scope,
            StoreMemory memory,
            MemoryPool largeWrites,
            Clock clock) {
        this.machine = machine;
        this.watches = watches;
        this.commands = commands;
        this.scope = scope;
        this.memory = memory;
        this.clock = clock;
        this.largeWrites = largeWrites;
        this.warnedAtNanos = clock.nanoTime() - WARNING_INTERVAL_NANOS;
    }

    private ZnodeWriteService(
            ZnodeWriteService base, NamespaceCommands scope, WatchManager watches) {
        this.machine = base.machine;
        this.watches = watches;
        this.commands = base.commands;
        this.scope = scope;
        this.memory = base.memory;
        this.clock = base.clock;
        this.largeWrites = base.largeWrites;
        this.warnedAtNanos = clock.nanoTime() - WARNING_INTERVAL_NANOS;
    }

    /// Returns the service of another namespace, which shares the limits.
    ZnodeWriteService in(NamespaceCommands otherScope, WatchManager otherWatches) {
        return new ZnodeWriteService(this, otherScope, otherWatches);
    }

    /// Leaves a margin, since a command is somewhat larger than its request.
    private static boolean isLarge(int bytes) {
        return bytes > CommandBatcher.MAX_SMALL_COMMAND_BYTES - (32 << 10);
    }

    private ZnodeTree tree() {
        return watches.tree();
    }

    void write(CommandBatcher.Chain chain, Write write, Consumer<WriteOutcome> done) {
        CoordinationCommand scoped = scope.wrap(write);
        ByteBuffer command = CoordinationCommand.CODEC.encode(scoped);
        if (command.remaining() > commands.maxCommandBytes()) {
            reject(chain, write, CoordinationError.BAD_ARGUMENTS, tooLargeMessage(command), done);
            return;
        }
        long growth = ZnodeGrowth.of(tree(), write.changes());
        String noMemoryReason = memory.reserve(growth);
        if (noMemoryReason != null) {
            reject(chain, write, CoordinationError.TREE_FULL, noMemoryReason, done);
            return;
        }
        int largeBytes = isLarge(command.remaining()) ? command.remaining() : 0;
        if (largeBytes > 0) {
            largeWrites.add(largeBytes);
        }
        commands.write(
                chain,
                new EncodedCommand(
                        CoordinationCommand.CODEC.levelOf(scoped),
                        command,
                        freesSpace(write.changes())),
                reply -> {
                    memory.release(growth);
                    if (largeBytes > 0) {
                        largeWrites.release(largeBytes);
                    }
                    WriteOutcome outcome = toWriteOutcome(reply);
                    if (scoped instanceof CoordinationCommand.InNamespace
                            && outcome.results().contains(OVER_QUOTA)) {
                        // ZooKeeper's protocol has no room for an error message.
                        warn(scope.znodes().exceededMessage(scope.namespace()));
                    }
                    done.accept(outcome);
                });
    }

    private void warn(String reason) {
        long now = clock.nanoTime();
        if (now - warnedAtNanos >= WARNING_INTERVAL_NANOS) {
            warnedAtNanos = now;
            LOG.warn("Znode write rejected: {}", reason);
        }
    }

    /// Fails a write without applying it. A check of an invalid path takes its place in the log, so
    /// the zxids of the session's responses stay in order.
    private void reject(
            CommandBatcher.Chain chain,
            Write write,
            CoordinationError error,
            String reason,
            Consumer<WriteOutcome> done) {
        warn(reason);
        List<ZnodeChange> invalid = List.of(new ZnodeChange.CheckVersion("", -1));
        write(
                chain,
                new Write(write.session(), write.generation(), List.of(), invalid),
                outcome -> done.accept(toRejection(outcome, error, write.changes().size())));
    }

    /// Turns the failure of that check into `error`, with a result for each change.
    private static WriteOutcome toRejection(
            WriteOutcome outcome, CoordinationError error, int changes) {
        if (!outcome.equals(WriteOutcome.failed(outcome.zxid(), CoordinationError.BAD_ARGUMENTS))) {
            return outcome;
        }
        List<ZnodeChangeResult> results =
                new ArrayList<>(
                        Collections.nCopies(
                                changes,
                                new ZnodeChangeResult.Failed(CoordinationError.ROLLED_BACK)));
        results.set(0, new ZnodeChangeResult.Failed(error));
        return new WriteOutcome(outcome.zxid(), results);
    }

    private String tooLargeMessage(ByteBuffer command) {
        return "%,d bytes, above the max of one command (%,d)"
                .formatted(command.remaining(), commands.maxCommandBytes());
    }

    void importZnodes(long sourceZxid, List<ImportedZnode> znodes, Consumer<ImportOutcome> done) {
        CoordinationCommand batch = scope.wrap(new Import(sourceZxid, znodes));
        ByteBuffer command = CoordinationCommand.CODEC.encode(batch);
        if (command.remaining() > commands.maxCommandBytes()) {
            done.accept(new ImportOutcome.Rejected("the batch has " + tooLargeMessage(command)));
            return;
        }
        long growth = ZnodeGrowth.ofImport(tree(), znodes);
        String noMemoryReason = memory.reserve(growth);
        if (noMemoryReason != null) {
            done.accept(new ImportOutcome.Rejected(noMemoryReason));
            return;
        }
        commands.write(
                new EncodedCommand(CoordinationCommand.CODEC.levelOf(batch), command, false),
                reply -> {
                    memory.release(growth);
                    done.accept(toImportOutcome(reply));
                });
    }

    private static ImportOutcome toImportOutcome(Result<Object> result) {
        return result.map(ImportOutcome.class::cast)
                .orElse(ImportOutcome.Unavailable::new, ImportOutcome.Unavailable::new);
    }

    private static boolean freesSpace(List<ZnodeChange> changes) {
        for (ZnodeChange change : changes) {
            if (!(change instanceof ZnodeChange.Delete
                    || change instanceof ZnodeChange.CheckCreation)) {
                return false;
            }
        }
        return true;
    }

    SessionWriter writer(long session, int generation) {
        CommandBatcher.Chain chain = new CommandBatcher.Chain();
        return new SessionWriter() {
            @Override
            public boolean hasCapacity(int bytes, Runnable onCapacity) {
                return commands.hasCapacity(onCapacity)
                        && (!isLarge(bytes) || largeWrites.hasRoomOrWait(bytes, onCapacity));
            }

            @Override
            public void write(
                    List<AclIdentity> identities,
                    List<ZnodeChange> changes,
                    Consumer<WriteOutcome> done) {
                ZnodeWriteService.this.write(
                        chain, new Write(session, generation, identities, changes), done);
            }
        };
    }

    WriteOutcome toWriteOutcome(Result<Object> result) {
        return switch (result) {
            case Result.Applied(Object reply) -> (WriteOutcome) reply;
            case Result.Rejected<Object> _ ->
                    WriteOutcome.failed(tree().zxid(), CoordinationError.UNAVAILABLE);
            case Result.Unknown<Object> _ ->
                    WriteOutcome.failed(tree().zxid(), CoordinationError.UNKNOWN);
        };
    }
}
