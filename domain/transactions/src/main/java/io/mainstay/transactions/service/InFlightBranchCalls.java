package io.mainstay.transactions.service;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.QueueAddress;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Makes the branch calls of one raft group while this node is its leader, and proposes their
/// results to the log.
///
/// Invariant: on the leader, each requested call without a result in the log is paused or in
/// flight, or its result is being proposed. So no call is lost, and one leader never makes a call
/// twice. Thread-safe.
public final class InFlightBranchCalls implements RaftGroup.LeadershipListener {

    private static final Logger LOG = LoggerFactory.getLogger(InFlightBranchCalls.class);

    private record Key(long number, int leg, int attempt) {}

    private record Pause(List<BranchCall> deferred, CompletableFuture<Boolean> drained) {}

    private final BiConsumer<BranchCall, Consumer<CallResult>> caller;
    private final BiConsumer<GlobalTransactionCommand, Consumer<Result<GlobalTransaction>>>
            proposer;
    private final LongAdder withResult = new LongAdder();
    private final LongAdder withoutResult = new LongAdder();

    // The following fields are guarded by this object.
    private final Set<Key> inFlight = new HashSet<>();
    private List<RecordResult> resultsToRetry = new ArrayList<>();
    private final Set<Key> publishesInFlight = new HashSet<>();
    private @Nullable Pause pause;
    private boolean isLeader;
    private @Nullable TransactionMachine machine;

    /// @param caller starts a call without blocking
    /// @param proposer proposes a command to the log
    public InFlightBranchCalls(
            BiConsumer<BranchCall, Consumer<CallResult>> caller,
            BiConsumer<GlobalTransactionCommand, Consumer<Result<GlobalTransaction>>> proposer) {
        this.caller = caller;
        this.proposer = proposer;
    }

    /// Sets the state machine that requests the calls. Call before any other method.
    public synchronized void attach(TransactionMachine newMachine) {
        machine = newMachine;
    }

    /// Returns the number of calls that had a result.
    long withResultCount() {
        return withResult.sum();
    }

    /// Returns the number of calls that had no result.
    long withoutResultCount() {
        return withoutResult.sum();
    }

    @Override
    public synchronized void onLeadershipGained(int term) {
        isLeader = true;
        Check.present(machine, "the state machine of these branch calls")
                .forEachPendingCall(this::resume);
    }

    private void resume(BranchCall call, boolean isNeeded) {
        if (isNeeded) {
            dispatch(call);
        } else if (inFlight.add(key(call))) {
            // The response was lost with the previous leader. Only the fact that the call has ended
            // still matters.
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
        pause = null;
    }

    /// Defers the calls that publish a message, until [#resumePublishes] or the end of the term. A
    /// new leader would publish those in flight again. Other calls may take too long to wait for.
    ///
    /// @return completes when the results of all publishes are in the log
    synchronized CompletableFuture<Boolean> pausePublishes() {
        if (isLeader && pause == null) {
            pause = new Pause(new ArrayList<>(), new CompletableFuture<>());
        }
        return pause == null || publishesInFlight.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : pause.drained;
    }

    synchronized void resumePublishes() {
        Pause ended = pause;
        pause = null;
        if (ended != null) {
            ended.deferred.forEach(this::dispatch);
        }
    }

    /// Starts a call that the state machine has requested. Apply thread.
    public synchronized void dispatch(BranchCall call) {
        boolean isPublish =
                call.op() != BranchOperation.CHECK && QueueAddress.isQueueAddress(call.target());
        if (isPublish && pause != null) {
            pause.deferred.add(call);
        } else if (inFlight.add(key(call))) {
            if (isPublish) {
                publishesInFlight.add(key(call));
            }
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

    /// Queues the result for a retry unless it is known to be in the log. The state machine ignores
    /// duplicates.
    private synchronized void onProposalOutcome(
            RecordResult command, Result<GlobalTransaction> outcome) {
        boolean isRecorded =
                outcome.isApplied()
                        || outcome.isRejectedAs(Result.Kind.NOT_FOUND)
                        || outcome.isRejectedAs(Result.Kind.CONFLICT);
        if (isRecorded || !isLeader) {
            Key key = new Key(command.number(), command.leg(), command.attempt());
            inFlight.remove(key);
            if (publishesInFlight.remove(key) && publishesInFlight.isEmpty() && pause != null) {
                pause.drained.complete(true);
            }
        } else {
            resultsToRetry.add(command);
        }
    }

    /// Proposes the queued results again. Called about every 100 ms.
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
