package io.mainstay.transactions.api;

import java.util.List;
import java.util.function.Consumer;

/// Rows that a global transaction has changed and may still undo: nobody else changes them meanwhile. They lie in the raft group of their database, so that
/// transactions of all raft groups meet there. Thread-safe; nothing blocks.
public interface RowLocks {

    /// Takes all rows for the transaction, or none. Those that it has already stay its own.
    ///
    /// @param database names it, as its clients do
    /// @param rows as `table:key`
    void acquire(String database, String gid, List<String> rows, Consumer<LockOutcome> done);

    /// Frees rows of the transaction. What is not freed by its owner is freed when the transaction is decided or gone.
    ///
    /// @param rows empty: all that it has in the database
    void release(String database, String gid, List<String> rows);

    /// Whether no other transaction than `gid` has one of the rows. Sees everything that was granted before the question, on whichever node.
    ///
    /// @param done also told `false` if nobody knows
    void checkLockable(String database, String gid, List<String> rows, Consumer<Boolean> done);

    /// How many rows are held on this node.
    long lockedRowCount();

    /// What became of a wish for rows.
    sealed interface LockOutcome {

        /// @param newlyLocked those that the transaction did not have before
        record Granted(List<String> newlyLocked) implements LockOutcome {}

        /// Another transaction has one of them.
        record Locked(String row, String gid) implements LockOutcome {}

        /// Nobody knows, or not now: trying again is safe.
        record Unavailable(String message) implements LockOutcome {}
    }
}
