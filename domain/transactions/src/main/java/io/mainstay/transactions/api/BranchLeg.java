package io.mainstay.transactions.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.memory.HeapSize;

/// One direction of a branch (one service's part of a global transaction), forward to complete it
/// or backward to undo it: the address to call and the state of that call. Immutable.
///
/// @param target an address that a [BranchCaller] supports; empty if there is nothing to call
/// @param attempts the number of calls so far, which also identifies the latest call
/// @param backoffMs the delay between the last two attempts, before jitter
/// @param firstAttemptMs Unix time of the first attempt, or of the last retry by an operator; 0 if
///     there was none
/// @param atMs in [State#PAUSED], the time of the next attempt; once finished, the time of
///     completion
/// @param problem the error message of the last call; empty if there is none
public record BranchLeg(
        String target,
        State state,
        int attempts,
        long backoffMs,
        long firstAttemptMs,
        long atMs,
        String problem) {

    /// The numbers are persisted and must never be reused.
    public enum State implements NumberedEnum {
        /// Not called yet.
        WAITING(1),
        /// A call is in flight, or was when the calling node failed.
        CALLED(2),
        /// The last call had no result, and a retry is scheduled.
        PAUSED(3),
        SUCCEEDED(4),
        /// The branch reported a failure. Only the actions of a saga may fail.
        FAILED(5),
        /// An operator skipped the call.
        SKIPPED(6),
        /// Automatic retries are exhausted; only an operator can retry.
        PARKED(7);

        private final int number;

        State(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    private static final BranchLeg NO_TARGET = new BranchLeg("", State.WAITING, 0, 0, 0, 0, "");

    public static BranchLeg to(String target) {
        return target.isEmpty() ? NO_TARGET : new BranchLeg(target, State.WAITING, 0, 0, 0, 0, "");
    }

    public boolean isDone() {
        return state == State.SUCCEEDED || state == State.SKIPPED;
    }

    /// Whether the leg may be called now, ignoring its dependencies on other legs.
    public boolean isDue(long nowMs) {
        return state == State.WAITING || state == State.PAUSED && atMs <= nowMs;
    }

    /// Whether the leg is waiting for its backoff to expire, or for an operator.
    public boolean isAwaitingRetry() {
        return state == State.PAUSED || state == State.PARKED;
    }

    /// Whether the last call had no result. Stays true while the retry is in flight.
    public boolean hadNoResult() {
        return isAwaitingRetry() || state == State.CALLED && !problem.isEmpty();
    }

    public BranchLeg called(long nowMs) {
        return new BranchLeg(
                target,
                State.CALLED,
                attempts + 1,
                backoffMs,
                firstAttemptMs == 0 ? nowMs : firstAttemptMs,
                0,
                problem);
    }

    public BranchLeg paused(long newBackoffMs, long untilMs, String reason) {
        return new BranchLeg(
                target, State.PAUSED, attempts, newBackoffMs, firstAttemptMs, untilMs, reason);
    }

    public BranchLeg parked(long nowMs, String reason) {
        return new BranchLeg(
                target, State.PARKED, attempts, backoffMs, firstAttemptMs, nowMs, reason);
    }

    /// Returns this leg in a final state.
    ///
    /// @param finalState `SUCCEEDED`, `FAILED` or `SKIPPED`
    public BranchLeg ended(State finalState, long nowMs, String reason) {
        return new BranchLeg(
                target, finalState, attempts, backoffMs, firstAttemptMs, nowMs, reason);
    }

    /// Returns this leg due immediately, with the period for automatic retries restarted.
    public BranchLeg retriedNow(long nowMs) {
        return new BranchLeg(target, State.PAUSED, attempts, 0, nowMs, nowMs, problem);
    }

    long heapBytes() {
        return 56 + HeapSize.of(target) + HeapSize.of(problem);
    }
}
