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

/// The transactions of one raft group on this node: state machine, view, branch calls and
/// proposals. Created before the raft group starts.
final class TransactionGroup {

    /// The limit on changes waiting to be proposed.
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

    /// Separate batchers for commands that add state and commands that finish a transaction,
    /// because a proposal can hold only one kind.
    private record Proposers(
            CommandBatcher<TransactionOutcome> adding,
            CommandBatcher<TransactionOutcome> ending,
            TimerTrigger due) {}

    TransactionGroup(BranchCallerRegistry callers) {
        calls =
                new InFlightBranchCalls(
                        callers::call, (command, done) -> submit(command, true, done));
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

    /// Resumes the pending branch calls. Call once the branch callers are registered.
    void resumeCalls() {
        Check.present(group, "the raft group of these transactions").addListener(calls);
    }

    private static CommandBatcher<TransactionOutcome> batcher(RaftGroup group) {
        return new CommandBatcher<>(group, MachineId.TRANSACTIONS, MAX_PENDING_BYTES, UNANSWERED);
    }

    /// @param ending whether the command helps to finish a transaction, so that it is accepted even
    ///     when the disk is full
    void submit(
            GlobalTransactionCommand command, boolean ending, Consumer<TransactionOutcome> done) {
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
                    new Rejected(
                            Reason.UNAVAILABLE, "Transactions are not available yet; retry later"));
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

    /// Calls `ready` once the view reflects every write acknowledged earlier on any node.
    void read(Runnable ready, Consumer<TransactionOutcome> rejected) {
        RaftGroup raftGroup = group;
        if (raftGroup == null) {
            rejected.accept(
                    new Rejected(
                            Reason.UNAVAILABLE, "Transactions are not available yet; retry later"));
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

    /// Fires due timers and retries result proposals. Called every 100 ms.
    void tick() {
        Proposers current = proposers;
        if (current != null) {
            current.due().tick();
            calls.tick();
        }
    }

    /// Returns the number of transactions that have ended and are not purged yet.
    int retainedCount() {
        return machine.retainedCount();
    }

    /// Purges ended transactions that exceed the count limit or the retention time.
    ///
    /// @param retainedFraction the fraction of ended transactions to retain; 1 for all
    void purgeEnded(double retainedFraction, long retentionMs) {
        RaftGroup raftGroup = group;
        if (raftGroup != null
                && isLeader()
                && (retainedFraction < 1 && retainedCount() > 0
                        || machine.oldestEndMs() < raftGroup.timeMs() - retentionMs)) {
            int maxRetained =
                    retainedFraction < 1
                            ? (int) (retainedCount() * retainedFraction)
                            : Integer.MAX_VALUE;
            submit(new Purge(maxRetained, raftGroup.timeMs() - retentionMs), true, _ -> {});
        }
    }
}
