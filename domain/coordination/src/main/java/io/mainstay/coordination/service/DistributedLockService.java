package io.mainstay.coordination.service;

import io.mainstay.common.Result;
import io.mainstay.coordination.api.DistributedLocks;
import io.mainstay.coordination.api.LockOutcome;
import io.mainstay.coordination.api.LockOutcome.Reason;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.LockView;
import io.mainstay.coordination.api.LockView.Holder;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.command.CoordinationCommand.Acquire;
import io.mainstay.coordination.command.CoordinationCommand.AddToCounter;
import io.mainstay.coordination.command.CoordinationCommand.CancelWait;
import io.mainstay.coordination.command.CoordinationCommand.Release;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.coordination.state.LockSizes;
import io.mainstay.coordination.state.NamespaceState;
import io.mainstay.coordination.state.NamespaceState.LockListener;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/// Implements [DistributedLocks] on top of the state machine. The wait queue is replicated through
/// the log, and a waiter learns of its grant from the machine's published state.
final class DistributedLockService implements DistributedLocks {

    private static final long NANOS_PER_MS = 1_000_000L;

    private final CommandSubmitter submitter;
    private final CoordinationMachine machine;
    private final NamespaceState state;
    private final Clock clock;
    private final ConditionWaiters<Optional<LockView>> lockWaiters;
    private final ConditionWaiters<Long> counterWaiters;

    /// Proposes commands to the raft log.
    interface CommandSubmitter {

        /// @param freesSpace whether the command shrinks the state
        /// @param done receives the result with the machine's reply
        void submit(CoordinationCommand command, boolean freesSpace, Consumer<Result<Object>> done);

        /// Returns why the locks' memory cannot grow by this size, or `null` if it can.
        default @Nullable String describeExcess(long growthBytes) {
            return null;
        }
    }

    DistributedLockService(
            CommandSubmitter submitter,
            CoordinationMachine machine,
            NamespaceState state,
            Clock clock) {
        this.state = state;
        this.submitter = submitter;
        this.machine = machine;
        this.clock = clock;
        this.lockWaiters =
                new ConditionWaiters<>(name -> Optional.ofNullable(state.locks().get(name)));
        this.counterWaiters = new ConditionWaiters<>(this::counter);
        state.onLockChange(
                new LockListener() {
                    @Override
                    public void onLockChanged(String name) {
                        lockWaiters.onChanged(name);
                    }

                    @Override
                    public void onCounterChanged(String name) {
                        counterWaiters.onChanged(name);
                    }
                });
    }

    /// Times out expired waits.
    void tick(long nowNanos) {
        lockWaiters.tick(nowNanos);
        counterWaiters.tick(nowNanos);
    }

    private long deadlineNanos(long waitMs) {
        return clock.nanoTime() + waitMs * NANOS_PER_MS;
    }

    @Override
    public void acquire(LockRequest request, long waitMs, Consumer<LockOutcome> done) {
        long deadline = deadlineNanos(waitMs);
        submitter.submit(
                new Acquire(request, waitMs > 0),
                false,
                reply -> {
                    LockOutcome outcome = toLockOutcome(reply);
                    if (outcome instanceof LockOutcome.Busy && waitMs > 0) {
                        lockWaiters.add(
                                request.name(),
                                lock -> !isQueued(lock, request),
                                deadline,
                                lock -> onWaitEnded(lock, request, done));
                    } else {
                        done.accept(outcome);
                    }
                });
    }

    private static boolean isQueued(Optional<LockView> lock, LockRequest request) {
        return lock.isPresent()
                && lock.get().waiting().stream()
                        .anyMatch(
                                waiter ->
                                        waiter.session() == request.session()
                                                && waiter.holder().equals(request.holder()));
    }

    private void onWaitEnded(
            Optional<LockView> lock, LockRequest request, Consumer<LockOutcome> done) {
        Holder held =
                lock.map(view -> view.findHolder(request.session(), request.holder())).orElse(null);
        if (held != null) {
            done.accept(new LockOutcome.Granted(held.token()));
        } else if (isQueued(lock, request)) {
            cancelWait(request, done);
        } else if (machine.session(request.session()) != null) {
            // The same request was cancelled through another node.
            done.accept(new LockOutcome.Busy(0));
        } else {
            done.accept(new LockOutcome.Rejected(Reason.SESSION_EXPIRED));
        }
    }

    /// Cancels the wait. If the lock was granted in the meantime, the caller keeps it.
    private void cancelWait(LockRequest request, Consumer<LockOutcome> done) {
        submitter.submit(
                new CancelWait(request.session(), request.name(), request.holder()),
                true,
                reply ->
                        done.accept(
                                switch (toLockOutcome(reply)) {
                                    case LockOutcome.Granted granted -> granted;
                                    case LockOutcome.Rejected rejected -> rejected;
                                    default -> new LockOutcome.Busy(0);
                                }));
    }

    private static LockOutcome toLockOutcome(Result<Object> result) {
        return result.map(LockOutcome.class::cast)
                .orElse(
                        _ -> new LockOutcome.Rejected(Reason.UNAVAILABLE),
                        _ -> new LockOutcome.Rejected(Reason.UNKNOWN));
    }

    @Override
    public void release(long session, String name, String holder, Consumer<LockOutcome> done) {
        submitter.submit(
                new Release(session, name, holder),
                true,
                reply -> done.accept(toLockOutcome(reply)));
    }

    @Override
    public @Nullable LockView lock(String name) {
        return state.locks().get(name);
    }

    @Override
    public Collection<LockView> locks() {
        return state.locks().values();
    }

    @Override
    public void await(
            String name,
            Predicate<@Nullable LockView> condition,
            long waitMs,
            Consumer<@Nullable LockView> done) {
        lockWaiters.add(
                name,
                lock -> condition.test(lock.orElse(null)),
                deadlineNanos(waitMs),
                lock -> done.accept(lock.orElse(null)));
    }

    @Override
    public void addToCounter(String counter, long delta, Consumer<@Nullable Long> done) {
        submitter.submit(
                new AddToCounter(counter, delta),
                delta < 0,
                reply -> done.accept(reply instanceof Result.Applied(Long value) ? value : null));
    }

    @Override
    public void addToCounterWithFloor(
            String counter, long delta, long min, Consumer<@Nullable OptionalLong> done) {
        submitter.submit(
                new AddToCounter(counter, delta, min),
                delta < 0,
                reply ->
                        done.accept(
                                switch (reply) {
                                    case Result.Applied(Long value) -> OptionalLong.of(value);
                                    case Result.Applied(CoordinationMachine.BelowFloor _) ->
                                            OptionalLong.empty();
                                    default -> null;
                                }));
    }

    @Override
    public long counter(String name) {
        return state.counters().getOrDefault(name, 0L);
    }

    @Override
    public Map<String, Long> counters() {
        return state.counters();
    }

    @Override
    public void awaitCounter(
            String name, LongPredicate condition, long waitMs, Consumer<@Nullable Long> done) {
        counterWaiters.add(name, condition::test, deadlineNanos(waitMs), done::accept);
    }

    @Override
    public @Nullable String describeCounterExcess(String name) {
        return submitter.describeExcess(LockSizes.ofCounter(name));
    }
}
