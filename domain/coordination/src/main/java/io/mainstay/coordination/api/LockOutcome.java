package io.mainstay.coordination.api;

/// The result of a request to acquire or release a lock.
public sealed interface LockOutcome {

    /// @param token the fencing token, see [LockView.Holder#token]
    record Granted(long token) implements LockOutcome {}

    /// Other clients hold the lock.
    ///
    /// @param ahead the number of waiters ahead of the caller
    record Busy(int ahead) implements LockOutcome {}

    /// The lock was released, or the wait was cancelled.
    record Released() implements LockOutcome {}

    /// There was nothing to release: the lock was never held, or its session has ended.
    record NotHeld() implements LockOutcome {}

    record Rejected(Reason reason) implements LockOutcome {}

    enum Reason {
        /// The session was closed or has expired.
        SESSION_EXPIRED,
        /// The lock is in use with a different total number of permits.
        OTHER_SIZE,
        /// A name, a permit count or the data is invalid.
        BAD_REQUEST,
        /// There are too many locks or counters for their limit or the memory, or too many holders and waiters of this lock.
        TOO_MANY,
        /// The namespace has as many locks as its quota allows.
        QUOTA_EXCEEDED,
        /// The node cannot accept writes now. Nothing was applied.
        UNAVAILABLE,
        /// The request may have been applied. Retry with the same holder name.
        UNKNOWN
    }
}
