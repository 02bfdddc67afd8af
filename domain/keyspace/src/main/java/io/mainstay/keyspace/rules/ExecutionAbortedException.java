package io.mainstay.keyspace.rules;

/// Ends a whole command, script or transaction with an error, and undoes all its writes.
public final class ExecutionAbortedException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /// @param message starts with the error code
    public ExecutionAbortedException(String message) {
        super(message, null, false, false);
    }
}
