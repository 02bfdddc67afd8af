package io.mainstay.transactions.service;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.timer.TimerTrigger;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.TransactionOutcome;
import io.mainstay.transactions.api.TransactionOutcome.Reason;
import io.mainstay.transactions.api.TransactionOutcome.Rejected;
import io.mainstay.transactions.api.TransactionOutcome.Unknown;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.command.GlobalTransactionCommand.Purge;
import io.mainstay.transactions.command.TransactionCommandCodec;
import io.mainstay.transactions.state.TransactionMachine;
import io.mainstay.transactions.view.GlobalTransactionView;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// The transactions of one raft group on this node. Made with its machine, before the group runs.
final class TransactionGroup {

    /// Of changes that wait for the log.
    private static final long MAX_PENDING_BYTES = 16L << 20;

    private static final CommandBatcher.FailureReplyFactory<TransactionOutcome> UNANSWERED =
            new CommandBatcher.FailureReplyFactory<>() {
                @Override
                public TransactionOutcome rejected(ProposalOutcome.Rejected rejected) {
                    return new Rejected(Reason.UNAVAILABLE, rejected.message());
                }

                @Override
                public TransactionOutcome unknown(String message) {
                    return new Unknown(message);
                }
            };

    private final GlobalTransactionView view = new GlobalTransactionView();
    private final InFlightBranchCalls calls;
    private final TransactionMachine machine;
    private @Nullable RaftGroup group;
    private volatile @Nullable Proposers proposers;

    /// Commands that add, and those that bring something to its end. They go apart, because a proposal has those of one kind only.
    private record Proposers(
            CommandBatcher<TransactionOutcome> adding,
            CommandBatcher<TransactionOutcome> ending,
            TimerTrigger due) {}

    TransactionGroup(BranchCallerRegistry callers) {
        calls = new InFlightBranchCalls(callers::call, (command, done) -> submit(command, true, done));
        machine = new TransactionMachine(view, calls::dispatch);
        calls.attach(machine);
    }

    TransactionMachine machine() {
        return machine;
    }

    GlobalTransactionView view() {
        return view;
    }

    InFlightBranchCalls calls() {
        return calls;
    }

    void start(RaftGroup raftGroup, Clock clock) {
        group = raftGroup;
        proposers =
                new Proposers(
                        batcher(raftGroup),
                        batcher(raftGroup),
                        new TimerTrigger(
                                raftGroup,
                                clock,
                                Duration.ZERO,
                                machine::nextDueMs,
                                fired ->
                                        submit(
                                                new GlobalTransactionCommand.FireTimers(),
                                                true,
                                                _ -> fired.run())));
    }

    /// Whoever calls branches is there: makes the calls that are open.
    void resumeCalls() {
        Check.present(group, "the raft group of these transactions").addListener(calls);
    }

    private static CommandBatcher<TransactionOutcome> batcher(RaftGroup group) {
        return new CommandBatcher<>(group, MachineId.TRANSACTIONS, MAX_PENDING_BYTES, UNANSWERED);
    }

    /// @param ending it brings something to its end, so it is taken when the disk is full
    void submit(GlobalTransactionCommand command, boolean ending, Consumer<TransactionOutcome> done) {
        submit(
                TransactionCommandCodec.level(command),
                TransactionCommandCodec.encode(command),
                ending,
                done);
    }

    void submit(int level, ByteBuffer command, boolean ending, Consumer<TransactionOutcome> done) {
        Proposers current = proposers;
        if (current == null) {
            done.accept(
                    new Rejected(Reason.UNAVAILABLE, "Transactions are not available yet; retry later"));
        } else {
            (ending ? current.ending() : current.adding()).submit(level, command, ending, done);
        }
    }

    boolean isLeader() {
        RaftGroup raftGroup = group;
        return raftGroup != null && raftGroup.status().role() == RaftGroup.Role.LEADER;
    }

    /// See [io.mainstay.transactions.api.GlobalTransactionCoordinator#enableEventLoopBatching].
    void enableEventLoopBatching(Executor endOfIteration) {
        RaftGroup raftGroup = group;
        if (raftGroup != null) {
            raftGroup.enableInlineCommit(endOfIteration);
        }
    }

    /// Calls `ready` when the view shows everything that was acknowledged before, on whichever node.
    void read(Runnable ready, Consumer<TransactionOutcome> rejected) {
        RaftGroup raftGroup = group;
        if (raftGroup == null) {
            rejected.accept(
                    new Rejected(Reason.UNAVAILABLE, "Transactions are not available yet; retry later"));
        } else {
            raftGroup.awaitReadable(
                    ready,
                    _ ->
                            rejected.accept(
                                    new Rejected(
                                            Reason.UNAVAILABLE,
                                            "Cannot read the transaction: no quorum; retry later")));
        }
    }

    /// Every 100 ms.
    void tick() {
        Proposers current = proposers;
        if (current != null) {
            current.due().tick();
            calls.tick();
        }
    }

    /// Transactions that have ended and are not forgotten.
    int retainedCount() {
        return machine.retainedCount();
    }

    /// Forgets what has ended and is too much or too old.
    ///
    /// @param retainedFraction of those that have ended that stays; 1: all
    void purgeEnded(double retainedFraction, long retentionMs) {
        RaftGroup raftGroup = group;
        if (raftGroup != null
                && isLeader()
                && (retainedFraction < 1 && retainedCount() > 0 || machine.oldestEndMs() < raftGroup.timeMs() - retentionMs)) {
            int maxRetained = retainedFraction < 1 ? (int) (retainedCount() * retainedFraction) : Integer.MAX_VALUE;
            submit(new Purge(maxRetained, raftGroup.timeMs() - retentionMs), true, _ -> {});
        }
    }
}
