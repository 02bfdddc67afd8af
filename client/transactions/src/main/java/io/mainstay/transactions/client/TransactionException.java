package io.mainstay.transactions.client;

/// Signals that a transaction did not complete as requested.
public class TransactionException extends Exception {
    private static final long serialVersionUID = 1L;

    TransactionException(String message) {
        super(message);
    }

    TransactionException(String message, Throwable cause) {
        super(message, cause);
    }

    /// The transaction failed. All its work has been rolled back, or will be.
    public static final class Failed extends TransactionException {
        private static final long serialVersionUID = 1L;

        Failed(String message) {
            super(message);
        }
    }

    /// The transaction is still in progress, or its outcome is unknown. The node continues it.
    /// Retrying with the same gid is safe.
    public static final class Undecided extends TransactionException {
        private static final long serialVersionUID = 1L;

        Undecided(String message) {
            super(message);
        }

        Undecided(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
