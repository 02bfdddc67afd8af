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
import io.mainstay.transactions.api.TransactionOutcome.Refused;
import io.mainstay.transactions.api.TransactionOutcome.Unknown;
import io.mainstay.transactions.command.TransactionCommand;
import io.mainstay.transactions.command.TransactionCommand.Forget;
import io.mainstay.transactions.command.TransactionCommandCodec;
import io.mainstay.transactions.state.TransactionMachine;
import io.mainstay.transactions.view.TransactionView;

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
                public TransactionOutcome rejected(ProposalOutcome.Rejected refused) {
                    return new Refused(Reason.UNAVAILABLE, refused.message());
                }

                @Override
                public TransactionOutcome unknown(String message) {
                    return new Unknown(message);
                }
            };

    private final TransactionView view = new TransactionView();
    private final BranchCalls calls;
    private final TransactionMachine machine;
    private @Nullable RaftGroup group;
    private volatile @Nullable Ways ways;

    /// Commands that add, and those that bring something to its end. They go apart, because a proposal has those of one kind only.
    private record Ways(
            CommandBatcher<TransactionOutcome> adding,
            CommandBatcher<TransactionOutcome> ending,
            TimerTrigger due) {}

    TransactionGroup(Callers callers) {
        calls = new BranchCalls(callers::call, (command, done) -> submit(command, true, done));
        machine = new TransactionMachine(view, calls::make);
        calls.of(machine);
    }

    TransactionMachine machine() {
        return machine;
    }

    TransactionView view() {
        return view;
    }

    BranchCalls calls() {
        return calls;
    }

    void start(RaftGroup itsGroup, Clock clock) {
        group = itsGroup;
        ways =
                new Ways(
                        batcher(itsGroup),
                        batcher(itsGroup),
                        new TimerTrigger(
                                itsGroup,
                                clock,
                                Duration.ZERO,
                                machine::nextDueMs,
                                fired ->
                                        submit(
                                                new TransactionCommand.Fire(),
                                                true,
                                                _ -> fired.run())));
    }

    /// Whoever calls branches is there: makes the calls that are open.
    void opened() {
        Check.present(group, "the raft group of these transactions").addListener(calls);
    }

    private static CommandBatcher<TransactionOutcome> batcher(RaftGroup group) {
        return new CommandBatcher<>(group, MachineId.TRANSACTIONS, MAX_PENDING_BYTES, UNANSWERED);
    }

    /// @param ending it brings something to its end, so it is taken when the disk is full
    void submit(TransactionCommand command, boolean ending, Consumer<TransactionOutcome> done) {
        submit(
                TransactionCommandCodec.level(command),
                TransactionCommandCodec.encode(command),
                ending,
                done);
    }

    void submit(int level, ByteBuffer command, boolean ending, Consumer<TransactionOutcome> done) {
        Ways now = ways;
        if (now == null) {
            done.accept(
                    new Refused(Reason.UNAVAILABLE, "transactions are not served yet; try again"));
        } else {
            (ending ? now.ending() : now.adding()).submit(level, command, ending, done);
        }
    }

    boolean isLed() {
        RaftGroup itsGroup = group;
        return itsGroup != null && itsGroup.status().role() == RaftGroup.Role.LEADER;
    }

    /// See [io.mainstay.transactions.api.Transactions#changesInTurns].
    void changesInTurns(Executor endOfTurn) {
        RaftGroup itsGroup = group;
        if (itsGroup != null) {
            itsGroup.enableInlineCommit(endOfTurn);
        }
    }

    /// Calls `ready` when the view shows everything that was acknowledged before, on whichever node.
    void read(Runnable ready, Consumer<TransactionOutcome> refused) {
        RaftGroup itsGroup = group;
        if (itsGroup == null) {
            refused.accept(
                    new Refused(Reason.UNAVAILABLE, "transactions are not served yet; try again"));
        } else {
            itsGroup.awaitReadable(
                    ready,
                    _ ->
                            refused.accept(
                                    new Refused(
                                            Reason.UNAVAILABLE,
                                            "no majority says what is there; try again")));
        }
    }

    /// Every 100 ms.
    void tick() {
        Ways now = ways;
        if (now != null) {
            now.due().tick();
            calls.tick();
        }
    }

    /// Transactions that have ended and are not forgotten.
    int kept() {
        return machine.kept();
    }

    /// Forgets what has ended and is too much or too old.
    ///
    /// @param share of those that have ended that stays; 1: all
    void tidy(double share, long keepMs) {
        RaftGroup itsGroup = group;
        if (itsGroup != null
                && isLed()
                && (share < 1 && kept() > 0 || machine.firstEndMs() < itsGroup.timeMs() - keepMs)) {
            int keep = share < 1 ? (int) (kept() * share) : Integer.MAX_VALUE;
            submit(new Forget(keep, itsGroup.timeMs() - keepMs), true, _ -> {});
        }
    }
}
