package io.mainstay.kernel.runtime;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;

import java.util.function.Consumer;

/// Writes the commands of one state machine through a local replica, in order and in batches.
/// Thread-safe and non-blocking.
///
/// Use it directly for a raft group that every node hosts, such as `meta`; otherwise use a
/// [ReplicatedService].
///
/// @param <R> the state machine's reply type
public final class CommandWriter<R> {

    /// Wraps a failure, so that it differs from every reply of a state machine.
    private record Failure(Result<?> result) {}

    private static final CommandBatcher.FailureReplyFactory<Object> FAILURES =
            new CommandBatcher.FailureReplyFactory<>() {
                @Override
                public Object rejected(ProposalOutcome.Rejected rejected) {
                    return new Failure(
                            new Result.Rejected<>(rejected.reason(), rejected.message()));
                }

                @Override
                public Object unknown(String message) {
                    return new Failure(new Result.Unknown<>(message));
                }
            };

    private final CommandBatcher<Object> batcher;

    /// @param maxPendingBytes max bytes of commands without a result; further ones are rejected
    public CommandWriter(RaftGroup group, MachineId machine, long maxPendingBytes) {
        this.batcher = new CommandBatcher<>(group, machine, maxPendingBytes, FAILURES);
    }

    /// Writes a client's command through the current leader. `done` is called once, on any thread;
    /// the local views include the change by then.
    public void write(EncodedCommand command, Consumer<Result<R>> done) {
        if (!command.freesSpace() && batcher.isShortOfMemory()) {
            done.accept(
                    new Result.Rejected<>(
                            ProposalOutcome.Reason.OVERLOADED,
                            "Write rejected: the memory for pending writes is full; retry."));
            return;
        }
        batcher.submit(command.level(), command.bytes(), command.freesSpace(), unwrapping(done));
    }

    /// Like [#write], as the next command of a client that pipelines its requests. The caller applies
    /// backpressure with [#hasCapacity].
    public void write(
            CommandBatcher.Chain chain, EncodedCommand command, Consumer<Result<R>> done) {
        batcher.submit(
                chain, command.level(), command.bytes(), command.freesSpace(), unwrapping(done));
    }

    /// See [CommandBatcher#hasCapacity].
    public boolean hasCapacity(Runnable onCapacity) {
        return batcher.hasCapacity(onCapacity);
    }

    /// Like [#write], for a decision that this node made as the leader. It is rejected instead of
    /// forwarded if another node is the leader by now.
    public void writeAsLeader(EncodedCommand command, Consumer<Result<R>> done) {
        if (command.freesSpace()) {
            batcher.proposeFreeing(command.level(), command.bytes(), unwrapping(done));
        } else {
            batcher.propose(command.level(), command.bytes(), unwrapping(done));
        }
    }

    /// See [CommandBatcher#maxCommandBytes].
    public int maxCommandBytes() {
        return batcher.maxCommandBytes();
    }

    @SuppressWarnings(
            "unchecked") // A failure has no value, and R is the state machine's reply type.
    private Consumer<Object> unwrapping(Consumer<Result<R>> done) {
        return reply ->
                done.accept(
                        reply instanceof Failure(Result<?> failure)
                                ? (Result<R>) failure
                                : new Result.Applied<>((R) reply));
    }
}
