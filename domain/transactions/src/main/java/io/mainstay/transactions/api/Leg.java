package io.mainstay.transactions.api;

/// One of the two ways of a branch, forward or back: whom to call, and how that went. Immutable.
///
/// @param target an address that a [BranchCaller] understands; empty: there is nothing to do
/// @param tries calls so far; the last one is known by this number
/// @param pauseMs between the last two tries, before jitter
/// @param sinceMs when it was called first or by an operator's word, Unix time; 0: not yet
/// @param atMs of [State#PAUSED]: when it is called again. Of what is done: when that was
/// @param problem why the last call did not do it, for people; empty: nothing
public record Leg(
        String target,
        State state,
        int tries,
        long pauseMs,
        long sinceMs,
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

    private static final Leg NOWHERE = new Leg("", State.WAITING, 0, 0, 0, 0, "");

    public static Leg to(String target) {
        return target.isEmpty() ? NOWHERE : new Leg(target, State.WAITING, 0, 0, 0, 0, "");
    }

    public boolean isDone() {
        return state == State.SUCCEEDED || state == State.SKIPPED;
    }

    /// Whether it may be called now, as far as it is concerned.
    public boolean isDue(long nowMs) {
        return state == State.WAITING || state == State.PAUSED && atMs <= nowMs;
    }

    /// Waits for somebody: for time to pass, or for an operator.
    public boolean isHeldUp() {
        return state == State.PAUSED || state == State.PARKED;
    }

    /// Whether its last call had no result, also while the next one is under way.
    public boolean hadNoResult() {
        return isHeldUp() || state == State.CALLED && !problem.isEmpty();
    }

    public Leg called(long nowMs) {
        return new Leg(
                target,
                State.CALLED,
                tries + 1,
                pauseMs,
                sinceMs == 0 ? nowMs : sinceMs,
                0,
                problem);
    }

    public Leg paused(long itsPauseMs, long untilMs, String why) {
        return new Leg(target, State.PAUSED, tries, itsPauseMs, sinceMs, untilMs, why);
    }

    public Leg parked(long nowMs, String why) {
        return new Leg(target, State.PARKED, tries, pauseMs, sinceMs, nowMs, why);
    }

    /// With nothing left to do, or nothing that can be done.
    ///
    /// @param end `SUCCEEDED`, `FAILED` or `SKIPPED`
    public Leg ended(State end, long nowMs, String why) {
        return new Leg(target, end, tries, pauseMs, sinceMs, nowMs, why);
    }

    /// To be called at once, with the whole time for automatic tries in front of it.
    public Leg urged(long nowMs) {
        return new Leg(target, State.PAUSED, tries, 0, nowMs, nowMs, problem);
    }
}
