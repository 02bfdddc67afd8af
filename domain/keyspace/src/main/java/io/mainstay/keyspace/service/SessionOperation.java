package io.mainstay.keyspace.service;

import io.mainstay.common.Check;
import io.mainstay.keyspace.api.CommandFlag;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.state.CommandOutcome;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/// One pending request of a session. Confined to the session's event loop, except for `outcome`.
final class SessionOperation {
    private static final int ARGUMENT_BYTES = 48;
    private static final int OVERHEAD_BYTES = 128;

    enum Kind {
        /// Runs on this node, without the replica.
        LOCAL,

        /// Runs on this node, behind the read barrier.
        LOCAL_READ,

        /// Runs on the view behind the read barrier, or else through the log.
        READ,

        WRITE
    }

    final Kind kind;
    final long bytes;
    final Consumer<Reply> done;

    /// The work of a local operation, given the selected database.
    @Nullable IntFunction<CommandOutcome> step;

    /// The work of any other, given the selected database.
    @Nullable IntFunction<KeyspaceCommand> command;

    /// The commands that it runs, and the arguments if it is no transaction.
    List<CommandSpec> specs = List.of();

    byte @Nullable [][] arguments;

    /// The work of a local read that needs the keys' own replica, given the selected database.
    @Nullable IntFunction<ShardRequest> request;

    /// See [KeyspaceCommand.Routed#slot].
    int slot = HashSlots.ANY;

    boolean isCached;

    /// Whether its client is connected to another node.
    boolean isRemote;

    /// When it first blocked, and how long it had blocked before at another replica.
    @Nullable Long blockedAtNanos;

    long waitedMs;

    /// Whether later operations start only after its reply, because it may block or select a database.
    boolean isFence;

    boolean mayBlock;

    /// Whether it is a blocking pop or `XREADGROUP`, whose elements return unless the client receives them.
    boolean needsTicket;

    long ticket;

    /// Whether the pop in flight ends the wait, because its timeout has passed.
    boolean isLastAttempt;

    boolean touchesKeys = true;

    /// Set if the client caches the reply.
    @Nullable KeyTracker tracker;

    /// The work of a local operation that asks other nodes, given the selected database.
    @Nullable BiConsumer<Integer, Consumer<Reply>> query;

    /// Whether this read is cheap enough for every replica to run it.
    boolean isCheap;

    boolean mayUseDiskReserve;
    boolean usesDiskReserve;

    /// Its position in the session, from 1.
    long number;

    volatile @Nullable CommandOutcome outcome;

    SessionOperation(Kind kind, long bytes, Consumer<Reply> done) {
        this.kind = kind;
        this.bytes = OVERHEAD_BYTES + bytes;
        this.done = done;
    }

    static SessionOperation ofCommand(
            CommandSpec spec, byte[][] arguments, boolean touchesKeys, Consumer<Reply> done) {
        var operation =
                new SessionOperation(
                        spec.isRead() ? Kind.READ : Kind.WRITE, bytesOf(arguments), done);
        operation.specs = List.of(spec);
        operation.arguments = arguments;
        operation.mayBlock = spec.has(CommandFlag.BLOCKING);
        operation.isFence = operation.mayBlock;
        operation.needsTicket = operation.mayBlock && !spec.isRead();
        operation.touchesKeys = touchesKeys;
        operation.isCheap = spec.has(CommandFlag.FAST) && touchesKeys;
        operation.mayUseDiskReserve = addsNoData(spec);
        return operation;
    }

    static SessionOperation ofTransaction(
            List<CommandSpec> specs, boolean hasWatches, long bytes, Consumer<Reply> done) {
        // Watches are judged by the time of the log.
        boolean isRead = !hasWatches && specs.stream().allMatch(CommandSpec::isRead);
        var operation = new SessionOperation(isRead ? Kind.READ : Kind.WRITE, bytes, done);
        operation.specs = specs;
        operation.isFence = specs.stream().anyMatch(spec -> spec.name().equals("select"));
        operation.mayUseDiskReserve = specs.stream().allMatch(SessionOperation::addsNoData);
        return operation;
    }

    static SessionOperation ofRequest(
            IntFunction<ShardRequest> request, long bytes, Consumer<Reply> done) {
        var operation = new SessionOperation(Kind.LOCAL_READ, bytes, done);
        operation.request = request;
        operation.isFence = true;
        return operation;
    }

    /// Wraps a command whose invocations are known to be valid.
    static SessionOperation of(
            KeyspaceCommand.OnNamespace command, boolean touchesKeys, Consumer<Reply> done) {
        SessionOperation operation;
        if (command instanceof KeyspaceCommand.Execute execute) {
            List<byte[][]> all =
                    execute.invocations().stream()
                            .map(KeyspaceCommand.Invocation::toArray)
                            .toList();
            List<CommandSpec> specs =
                    all.stream()
                            .map(each -> Objects.requireNonNull(RedisCommands.find(each)))
                            .toList();
            operation =
                    execute.isTransaction()
                            ? ofTransaction(
                                    specs,
                                    !execute.watched().isEmpty(),
                                    all.stream().mapToLong(SessionOperation::bytesOf).sum(),
                                    done)
                            : ofCommand(specs.getFirst(), all.getFirst(), touchesKeys, done);
        } else {
            operation = new SessionOperation(Kind.WRITE, 0, done);
            operation.mayUseDiskReserve = true;
        }
        operation.touchesKeys = touchesKeys;
        operation.command = _ -> command;
        return operation;
    }

    /// Replaces the command of an operation that has begun to block with the one to repeat.
    KeyspaceCommand.Execute onBlocked(int database, byte[][] retryArguments, long nowNanos) {
        var first = (KeyspaceCommand.Execute) commandFor(database);
        var retry =
                first.with(
                        first.quotaBytes(),
                        false,
                        List.of(KeyspaceCommand.Invocation.of(retryArguments)));
        command = _ -> retry;
        blockedAtNanos = Objects.requireNonNullElse(blockedAtNanos, nowNanos);
        return retry;
    }

    KeyspaceCommand commandFor(int database) {
        return Check.present(command, "a local operation has no command").apply(database);
    }

    /// Returns its entry for the log of a group.
    KeyspaceCommand entryFor(KeyspaceNode node, long epoch, int database) {
        var entry = (KeyspaceCommand.OnNamespace) commandFor(database);
        if (ticket != 0) {
            entry =
                    new KeyspaceCommand.Pop(
                            node.run,
                            ticket,
                            isLastAttempt,
                            node.limitBytes(),
                            (KeyspaceCommand.Execute) entry);
        }
        return epoch == 0 ? entry : new KeyspaceCommand.Routed(epoch, slot, entry);
    }

    /// Estimates the heap of a command's arguments.
    static long bytesOf(byte[][] arguments) {
        long bytes = 0;
        for (byte[] argument : arguments) {
            bytes += ARGUMENT_BYTES + argument.length;
        }
        return bytes;
    }

    /// Whether a command is accepted when the disk is full.
    static boolean addsNoData(CommandSpec spec) {
        return spec.isRead()
                || !(spec.has(CommandFlag.DENY_OOM)
                        || spec.has(CommandFlag.REPLICATED)
                        || spec.family().equals("scripting"));
    }
}
