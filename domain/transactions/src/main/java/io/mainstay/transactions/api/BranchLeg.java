package io.mainstay.transactions.api;

/// One of the two ways of a branch, forward or back: whom to call, and how that went. Immutable.
///
/// @param target an address that a [BranchCaller] understands; empty: there is nothing to do
/// @param attempts calls so far; the last one is known by this number
/// @param backoffMs between the last two tries, before jitter
/// @param firstAttemptMs when it was called first or by an operator's word, Unix time; 0: not yet
/// @param atMs of [State#PAUSED]: when it is called again. Of what is done: when that was
/// @param problem why the last call did not do it, for people; empty: nothing
public record BranchLeg(
        String target,
        State state,
        int attempts,
        long backoffMs,
        long firstAttemptMs,
        long atMs,
        String problem) {

    /// Numbers are on disk and are never used again.
    public enum State {
        /// Nobody was called.
        WAITING(1),
        /// A call is under way, or was when its node failed.
        CALLED(2),
        /// The last call had no result; there will be another one.
        PAUSED(3),
        SUCCEEDED(4),
        /// It said that it cannot be done: only actions of a saga may.
        FAILED(5),
        /// An operator said that it need not be done.
        SKIPPED(6),
        /// No result for so long that only an operator tries again.
        PARKED(7);

        private final int number;

        State(int number) {
            this.number = number;
        }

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

    /// Whether it may be called now, as far as it is concerned.
    public boolean isDue(long nowMs) {
        return state == State.WAITING || state == State.PAUSED && atMs <= nowMs;
    }

    /// Waits for somebody: for time to pass, or for an operator.
    public boolean isAwaitingRetry() {
        return state == State.PAUSED || state == State.PARKED;
    }

    /// Whether its last call had no result, also while the next one is under way.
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
        return new BranchLeg(target, State.PAUSED, attempts, newBackoffMs, firstAttemptMs, untilMs, reason);
    }

    public BranchLeg parked(long nowMs, String reason) {
        return new BranchLeg(target, State.PARKED, attempts, backoffMs, firstAttemptMs, nowMs, reason);
    }

    /// With nothing left to do, or nothing that can be done.
    ///
    /// @param finalState `SUCCEEDED`, `FAILED` or `SKIPPED`
    public BranchLeg ended(State finalState, long nowMs, String reason) {
        return new BranchLeg(target, finalState, attempts, backoffMs, firstAttemptMs, nowMs, reason);
    }

    /// To be called at once, with the whole time for automatic tries in front of it.
    public BranchLeg retriedNow(long nowMs) {
        return new BranchLeg(target, State.PAUSED, attempts, 0, nowMs, nowMs, problem);
    }
}
