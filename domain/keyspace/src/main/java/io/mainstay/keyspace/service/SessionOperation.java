package io.mainstay.keyspace.service;

import io.mainstay.common.Check;
import io.mainstay.keyspace.api.CommandFlag;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.state.CommandOutcome;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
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
    @Nullable IntFunction<CompletableFuture<Reply>> query;

    /// The keys on which clients that are already blocked go first.
    List<byte[]> contendedKeys = List.of();

    /// The retries of those clients. They are awaited once, so that a busy queue starves no command.
    @Nullable CompletableFuture<?> earlierRetries;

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

    KeyspaceCommand commandFor(int database) {
        return Check.present(command, "a local operation has no command").apply(database);
    }

    /// Estimates the heap of a command's arguments.
    static long bytesOf(byte[][] arguments) {
        long bytes = 0;
        for (byte[] argument : arguments) {
            bytes += ARGUMENT_BYTES + argument.length;
        }
        return bytes;
    }

    /// Whether a command could take or see an element that is due to a blocked client. Pushes are
    /// left out, so that a pipeline of them shares one sync.
    static boolean yieldsToBlockedClients(CommandSpec spec) {
        return switch (spec.name()) {
            case "lpush", "rpush", "zadd" -> false;
            case "del", "unlink", "exists", "xreadgroup", "xdel", "xtrim" -> true;
            default -> spec.family().equals("list") || spec.family().equals("sorted-set");
        };
    }

    /// Whether a command is accepted when the disk is full.
    static boolean addsNoData(CommandSpec spec) {
        return spec.isRead()
                || !(spec.has(CommandFlag.DENY_OOM)
                        || spec.has(CommandFlag.REPLICATED)
                        || spec.family().equals("scripting"));
    }
}
