package io.mainstay.transactions.service;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.message.HandoffIdAllocator;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.command.GlobalTransactionCommand.BeginHandoff;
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
import java.util.function.LongSupplier;

/// Makes the branch calls of one raft group while this node is its leader, and proposes their
/// results to the log.
///
/// Invariant: on the leader, each requested call without a result in the log is paused or in
/// flight, or its result is being proposed. So no call is lost, and one leader never makes a call
/// twice. Thread-safe.
///
/// A call that publishes a message first gets a deduplication id through a [BeginHandoff] command,
/// which requests the call again. Retries and later leaders publish with the same id.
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
    private final HandoffIdAllocator handoffIds;
    private List<Runnable> retries = new ArrayList<>();
    private final Set<Key> publishesInFlight = new HashSet<>();
    private @Nullable Pause pause;
    private boolean isLeader;
    private @Nullable TransactionMachine machine;

    /// @param caller starts a call without blocking
    /// @param proposer proposes a command to the log
    public InFlightBranchCalls(
            BiConsumer<BranchCall, Consumer<CallResult>> caller,
            BiConsumer<GlobalTransactionCommand, Consumer<Result<GlobalTransaction>>> proposer,
            LongSupplier randomIds) {
        this.handoffIds = new HandoffIdAllocator(randomIds);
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
    /// new leader would publish those in flight again, and not every target deduplicates them.
    /// Other calls may take too long to wait for.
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
        boolean isPublish = call.isPublish();
        if (isPublish && pause != null) {
            pause.deferred.add(call);
        } else if (isPublish && call.handoffId() == null && !inFlight.contains(key(call))) {
            HandoffId id = handoffIds.allocate();
            proposeHandoff(
                    new BeginHandoff(call.number(), call.leg(), id.publisher(), id.sequence()));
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

    private void proposeHandoff(BeginHandoff command) {
        proposer.accept(command, outcome -> onHandoffOutcome(command, outcome));
    }

    private synchronized void onHandoffOutcome(
            BeginHandoff command, Result<GlobalTransaction> outcome) {
        if (isLeader && !isRecorded(outcome)) {
            retries.add(() -> proposeHandoff(command));
        }
    }

    private synchronized void onStored(HandoffId id) {
        handoffIds.onSettled(id);
    }

    private static boolean isRecorded(Result<GlobalTransaction> outcome) {
        return outcome.isApplied()
                || outcome.isRejectedAs(Result.Kind.NOT_FOUND)
                || outcome.isRejectedAs(Result.Kind.CONFLICT);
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
        if (result.kind() == Kind.SUCCESS && call.handoffId() instanceof HandoffId id) {
            onStored(id);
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
        if (isRecorded(outcome) || !isLeader) {
            Key key = new Key(command.number(), command.leg(), command.attempt());
            inFlight.remove(key);
            if (publishesInFlight.remove(key) && publishesInFlight.isEmpty() && pause != null) {
                pause.drained.complete(true);
            }
        } else {
            retries.add(() -> proposeResult(command));
        }
    }

    /// Proposes the queued commands again. Called about every 100 ms.
    public void tick() {
        List<Runnable> batch;
        synchronized (this) {
            if (retries.isEmpty()) {
                return;
            }
            batch = retries;
            retries = new ArrayList<>();
        }
        batch.forEach(Runnable::run);
    }
}
