package io.mainstay.transactions.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.StateMachine;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Hosts a small state machine in the first data raft group, and proposes its commands.
/// Thread-safe.
///
/// @param <R> the outcome of a command
final class FirstGroupTable<R> {

    private static final int GROUP = GroupKind.DATA.id(1);
    private static final long MAX_PENDING_BYTES = 16L << 20;

    private record Proposer<R>(RaftGroup group, CommandBatcher<R> commands) {}

    private final StateMachine<?, R> machine;
    private final int level;
    private final Function<String, R> rejected;
    private final Function<String, R> unknown;
    private volatile @Nullable Proposer<R> proposer;

    /// @param level the format level of its commands
    /// @param rejected creates the outcome of a command that was not applied, but may be retried
    /// @param unknown creates the outcome of a command that may have been applied
    FirstGroupTable(
            StateMachine<?, R> machine,
            int level,
            Function<String, R> rejected,
            Function<String, R> unknown) {
        this.machine = machine;
        this.level = level;
        this.rejected = rejected;
        this.unknown = unknown;
    }

    List<StateMachine<?, ?>> machines(GroupInfo info) {
        return info.id() == GROUP ? List.of(machine) : List.of();
    }

    void start(RaftGroups groups) {
        FailureReplyFactory<R> unanswered =
                new FailureReplyFactory<>() {
                    @Override
                    public R rejected(ProposalOutcome.Rejected reason) {
                        return rejected.apply(reason.message());
                    }

                    @Override
                    public R unknown(String reason) {
                        return unknown.apply(reason);
                    }
                };
        for (RaftGroup hosted : groups.hosted(GroupKind.DATA)) {
            if (hosted.id() == GROUP) {
                proposer =
                        new Proposer<>(
                                hosted,
                                new CommandBatcher<>(
                                        hosted, machine.id(), MAX_PENDING_BYTES, unanswered));
            }
        }
    }

    /// @param freesSpace whether the command removes data, so that it is accepted even when the
    ///     disk is full
    void submit(ByteBuffer command, boolean freesSpace, Consumer<R> done) {
        Proposer<R> current = proposer;
        if (current == null) {
            done.accept(
                    rejected.apply(
                            "The first data raft group is not hosted on this node, or has not started yet"));
        } else {
            current.commands().submit(level, command, freesSpace, done);
        }
    }

    /// Calls `ready` once the state machine reflects every write acknowledged earlier on any node.
    void read(Runnable ready, Consumer<String> failed) {
        Proposer<R> current = proposer;
        if (current == null) {
            failed.accept(
                    "The first data raft group is not hosted on this node, or has not started yet");
        } else {
            current.group()
                    .awaitReadable(
                            ready, _ -> failed.accept("Cannot read the message topics: no quorum"));
        }
    }
}
