package io.mainstay.transactions.api;

/// The operation that a call requests from a branch (one service's part of a global transaction).
public enum BranchOperation {
    ACTION,
    COMPENSATE,
    CONFIRM,
    CANCEL,
    COMMIT,
    ROLLBACK,
    /// Checks with a message's sender whether its local transaction was committed, or resumes a
    /// workflow.
    CHECK
}
