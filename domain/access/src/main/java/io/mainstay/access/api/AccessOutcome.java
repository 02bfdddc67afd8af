package io.mainstay.access.api;

/// The outcome of a change to users, tokens or ports.
public sealed interface AccessOutcome {

    /// The change is committed and visible.
    ///
    /// @param revision raft offset in `meta` of the last change to users
    record Done(long revision) implements AccessOutcome {}

    /// There is no such user, token or namespace; nothing was changed.
    record NotFound() implements AccessOutcome {}

    /// The change definitely did not happen.
    record Rejected(Reason reason, String message) implements AccessOutcome {}

    /// The change may or may not have happened. A retry is safe, because every call specifies its
    /// target state.
    record Unknown(String message) implements AccessOutcome {}

    enum Reason {
        /// A name, label, password or namespace violates [AccessLimits], or the change would
        /// restrict an ADMIN to namespaces.
        INVALID,
        /// The change would leave users without an admin.
        LAST_ADMIN,
        /// The namespace is still the home of a user, or another user has the access key.
        IN_USE,
        /// A limit of [AccessLimits] is reached.
        LIMIT,
        /// There is no leader, the node is overloaded, or the disk is full. Retry later.
        UNAVAILABLE
    }
}
