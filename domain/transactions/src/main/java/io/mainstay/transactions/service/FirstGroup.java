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

/// A machine of little state in the first raft group with queues, and the way there. Thread-safe.
///
/// @param <R> what becomes of a command
final class FirstGroup<R> {

    private static final int GROUP = GroupKind.QUEUES.id(1);
    private static final long MAX_PENDING_BYTES = 16L << 20;

    private record Way<R>(RaftGroup group, CommandBatcher<R> commands) {}

    private final StateMachine<?, R> machine;
    private final int level;
    private final Function<String, R> refused;
    private final Function<String, R> unknown;
    private volatile @Nullable Way<R> way;

    /// @param level of its commands
    /// @param refused what a command becomes that did not happen, and may later
    /// @param unknown what one becomes that may have happened
    FirstGroup(
            StateMachine<?, R> machine,
            int level,
            Function<String, R> refused,
            Function<String, R> unknown) {
        this.machine = machine;
        this.level = level;
        this.refused = refused;
        this.unknown = unknown;
    }

    List<StateMachine<?, ?>> machines(GroupInfo of) {
        return of.id() == GROUP ? List.of(machine) : List.of();
    }

    void start(RaftGroups groups) {
        FailureReplyFactory<R> unanswered =
                new FailureReplyFactory<>() {
                    @Override
                    public R rejected(ProposalOutcome.Rejected why) {
                        return refused.apply(why.message());
                    }

                    @Override
                    public R unknown(String why) {
                        return unknown.apply(why);
                    }
                };
        for (RaftGroup hosted : groups.hosted(GroupKind.QUEUES)) {
            if (hosted.id() == GROUP) {
                way =
                        new Way<>(
                                hosted,
                                new CommandBatcher<>(
                                        hosted, machine.id(), MAX_PENDING_BYTES, unanswered));
            }
        }
    }

    /// @param freeing it takes something away, so it is taken when the disk is full
    void submit(ByteBuffer command, boolean freeing, Consumer<R> done) {
        Way<R> now = way;
        if (now == null) {
            done.accept(refused.apply("this is not served here, or not yet"));
        } else {
            now.commands().submit(level, command, freeing, done);
        }
    }

    /// Calls `ready` when the machine shows everything that was acknowledged before, on whichever node.
    void read(Runnable ready, Consumer<String> failed) {
        Way<R> now = way;
        if (now == null) {
            failed.accept("this is not served here, or not yet");
        } else {
            now.group()
                    .awaitReadable(
                            ready, _ -> failed.accept("no majority says what the topics are"));
        }
    }
}
