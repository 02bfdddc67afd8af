package io.mainstay.keyspace.state;

import io.mainstay.keyspace.api.BlockingWait;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.ScriptCall;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.command.KeyspaceCommand.Invocation;
import io.mainstay.keyspace.command.KeyspaceCommand.WatchedKey;
import io.mainstay.keyspace.rules.Execution;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The result of a command for its session.
///
/// @param database the database that is selected afterwards, or -1 if the command did not run
/// @param blockingWait set if the command blocks; `reply` is then that of its timeout
/// @param version see [Execution#changedVersion]
public record CommandOutcome(
        Reply reply,
        int database,
        @Nullable BlockingWait blockingWait,
        long version,
        List<Execution.ScriptRead> scriptReads,
        List<ScriptCall> scriptCalls) {
    /// The request was for another epoch of its namespace, and had no effect.
    public static final CommandOutcome MOVED =
            of(
                    new Reply.Failure(
                            "TRYAGAIN the keys are moving, or their raft group is unreachable; retry"));

    public CommandOutcome(Reply reply, int database, @Nullable BlockingWait blockingWait) {
        this(reply, database, blockingWait, 0, List.of(), List.of());
    }

    public static CommandOutcome of(Reply reply) {
        return new CommandOutcome(reply, -1, null);
    }

    public boolean isMoved() {
        return database < 0 && reply.equals(MOVED.reply);
    }

    /// Runs a command, in the same way at apply and on a view.
    public static CommandOutcome run(Execute command, Execution execution) {
        execution.setReadOnly(command.isReadOnly());
        execution.setReceivers(command.receivers());
        if (!command.isTransaction()) {
            Reply reply = execution.execute(command.invocations().getFirst().toArray());
            return new CommandOutcome(
                    reply,
                    execution.database(),
                    execution.blockingWait(),
                    execution.changedVersion(),
                    execution.scriptReads(),
                    execution.scriptCalls());
        }
        for (WatchedKey watched : command.watched()) {
            if (execution.isModifiedSince(watched.database(), watched.key(), watched.version())) {
                return of(Reply.NULL_ARRAY);
            }
        }
        Reply reply =
                execution.executeAll(
                        command.invocations().stream().map(Invocation::toArray).toList());
        return new CommandOutcome(
                reply,
                execution.database(),
                null,
                execution.changedVersion(),
                execution.scriptReads(),
                execution.scriptCalls());
    }
}
