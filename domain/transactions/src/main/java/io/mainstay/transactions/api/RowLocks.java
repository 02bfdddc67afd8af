package io.mainstay.transactions.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.Tag;

import java.util.List;
import java.util.function.Consumer;

/// Global locks on database rows that a transaction has changed and may still roll back.
///
/// The locks of a database are stored in one raft group, so they exclude the transactions of all
/// raft groups. Thread-safe and non-blocking.
///
/// An instance works in one namespace. Its locks do not exclude those of another namespace.
public interface RowLocks {

    /// Returns the locks of another namespace.
    RowLocks in(String namespace);

    /// Locks all rows for the transaction, or none. The transaction keeps the locks that it already
    /// holds.
    ///
    /// @param database the name that its clients use
    /// @param rows each as `table:key`
    void acquire(String database, String gid, List<String> rows, Consumer<LockOutcome> done);

    /// Releases locks of the transaction. Locks that the owner does not release are released once
    /// the transaction is decided or no longer exists.
    ///
    /// @param rows if empty, all of its locks in the database
    /// @param done runs when the release is applied or has failed. An earlier request for the same
    ///     rows could overtake it
    void release(String database, String gid, List<String> rows, Runnable done);

    /// Checks that no transaction other than `gid` has locked any of the rows. The check is
    /// linearizable: it sees all locks granted earlier on any node.
    ///
    /// @param done also receives `false` if the check fails
    void checkLockable(String database, String gid, List<String> rows, Consumer<Boolean> done);

    /// The outcome of a lock request.
    @Encoded
    sealed interface LockOutcome {

        /// @param newlyLocked the rows that the transaction had not locked before
        @Tag(1)
        record Granted(List<String> newlyLocked) implements LockOutcome {}

        /// Another transaction has locked one of the rows.
        @Tag(2)
        record Locked(String row, String gid) implements LockOutcome {}

        /// The outcome is unknown, or the request cannot be served now. A retry is safe.
        @Tag(3)
        record Unavailable(String message) implements LockOutcome {}
    }
}
