package io.mainstay.transactions.api;

/// The operation that a call requests from a branch.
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
