package io.mainstay.transactions.service;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.mainstay.transactions.api.TransactionOutcome;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.command.GlobalTransactionCommand.RecordResult;
import io.mainstay.transactions.state.TransactionMachine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The calls of one raft group, while this node leads it: makes what the log asks for and brings the answers there.
///
/// Invariant: while this node leads, each call that the log has asked for and that has no answer there is under way here, or its answer is on its way. So none is
/// forgotten, and none is made twice by one leader. Thread-safe.
public final class InFlightBranchCalls implements RaftGroup.LeadershipListener {

    private static final Logger LOG = LoggerFactory.getLogger(InFlightBranchCalls.class);

    private record Key(long number, int leg, int attempt) {}

    private final BiConsumer<BranchCall, Consumer<CallResult>> caller;
    private final BiConsumer<GlobalTransactionCommand, Consumer<TransactionOutcome>> proposer;
    private final LongAdder withResult = new LongAdder();
    private final LongAdder withoutResult = new LongAdder();

    // All below is guarded by this object.
    private final Set<Key> inFlight = new HashSet<>();
    private List<RecordResult> resultsToRetry = new ArrayList<>();
    private boolean isLeader;
    private @Nullable TransactionMachine machine;

    /// @param caller makes a call; returns at once
    /// @param proposer takes a command
    public InFlightBranchCalls(
            BiConsumer<BranchCall, Consumer<CallResult>> caller,
            BiConsumer<GlobalTransactionCommand, Consumer<TransactionOutcome>> proposer) {
        this.caller = caller;
        this.proposer = proposer;
    }

    /// The machine that asks for them. Before the raft group runs.
    public synchronized void attach(TransactionMachine newMachine) {
        machine = newMachine;
    }

    /// Answers that had a result.
    long withResultCount() {
        return withResult.sum();
    }

    /// Calls without a result.
    long withoutResultCount() {
        return withoutResult.sum();
    }

    @Override
    public synchronized void onLeadershipGained(int term) {
        isLeader = true;
        Check.present(machine, "the state machine of these branch calls").forEachPendingCall(this::resume);
    }

    private void resume(BranchCall call, boolean isNeeded) {
        if (isNeeded) {
            dispatch(call);
        } else if (inFlight.add(key(call))) {
            // Whoever called it is gone with the answer, and nobody needs it but to know that it is
            // over.
            proposeResult(
                    resultCommand(
                            call,
                            CallResult.unknown(
                                    "the calling node failed before it received the response")));
        }
    }

    @Override
    public synchronized void onLeadershipLost(int term) {
        isLeader = false;
    }

    /// Takes what the log asks for. Apply thread.
    public synchronized void dispatch(BranchCall call) {
        if (inFlight.add(key(call))) {
            try {
                caller.accept(call, result -> onResult(call, result));
            } catch (RuntimeException failure) {
                LOG.error("Failed to call branch {}", call.target(), failure);
                onResult(call, CallResult.unknown(String.valueOf(failure.getMessage())));
            }
        }
    }

    private static Key key(BranchCall call) {
        return new Key(call.number(), call.leg(), call.attempt());
    }

    private static RecordResult resultCommand(BranchCall call, CallResult result) {
        return new RecordResult(call.number(), call.leg(), call.attempt(), result);
    }

    private void onResult(BranchCall call, CallResult result) {
        if (result.kind() == Kind.UNKNOWN) {
            withoutResult.increment();
            LOG.debug("{} {}: {}", call.gid(), call.target(), result.problem());
        } else {
            withResult.increment();
        }
        proposeResult(resultCommand(call, result));
    }

    private void proposeResult(RecordResult command) {
        proposer.accept(command, outcome -> onProposalOutcome(command, outcome));
    }

    /// An answer that is not in the log, or may not be, is told again: the second time it means nothing.
    private synchronized void onProposalOutcome(RecordResult command, TransactionOutcome outcome) {
        boolean isRecorded =
                switch (outcome) {
                    case TransactionOutcome.Done _,
                            TransactionOutcome.NotFound _,
                            TransactionOutcome.Conflict _ ->
                            true;
                    case TransactionOutcome.Rejected _, TransactionOutcome.Unknown _ -> false;
                };
        if (isRecorded || !isLeader) {
            inFlight.remove(new Key(command.number(), command.leg(), command.attempt()));
        } else {
            resultsToRetry.add(command);
        }
    }

    /// Every 100 ms or so.
    public void tick() {
        List<RecordResult> batch;
        synchronized (this) {
            if (resultsToRetry.isEmpty()) {
                return;
            }
            batch = resultsToRetry;
            resultsToRetry = new ArrayList<>();
        }
        batch.forEach(this::proposeResult);
    }
}
