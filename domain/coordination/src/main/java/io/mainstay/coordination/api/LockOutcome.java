package io.mainstay.coordination.api;

/// What became of a wish for a lock.
public sealed interface LockOutcome {

    /// @param token see [LockView.Holder#token]
    record Granted(long token) implements LockOutcome {}

    /// Others have it.
    ///
    /// @param ahead who will get it before
    record Busy(int ahead) implements LockOutcome {}

    /// It was given back, or is no longer waited for.
    record Released() implements LockOutcome {}

    /// There was nothing to give back: it ended with its session, or never was.
    record NotHeld() implements LockOutcome {}

    record Rejected(Reason reason) implements LockOutcome {}

    enum Reason {
        /// The session has ended.
        SESSION_EXPIRED,
        /// Others use the lock with another number of permits.
        OTHER_SIZE,
        /// Names, numbers or data are none.
        BAD_REQUEST,
        /// There are too many locks or counters, or too many wishes for this one.
        TOO_MANY,
        /// The node cannot take changes now: nothing happened.
        UNAVAILABLE,
        /// It may have happened: ask again with the same holder.
        UNKNOWN
    }
}
