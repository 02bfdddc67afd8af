package io.mainstay.transactions.api;

/// What a branch is asked to do.
public enum BranchOperation {
    ACTION,
    COMPENSATE,
    CONFIRM,
    CANCEL,
    COMMIT,
    ROLLBACK,
    /// The sender of a message is asked whether its local transaction was committed; the program of a workflow is asked to go on.
    CHECK
}
