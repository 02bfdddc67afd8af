package io.mainstay.transactions.api;

/// How a global transaction comes to its end. Numbers are on disk and are never used again.
public enum TransactionMode {
    /// Actions, each with a compensation that is called if a later one fails.
    SAGA(1),
    /// Branches that have reserved something: all are confirmed or all are cancelled.
    TCC(2),
    /// Branches that a database has prepared: all are committed or all are rolled back.
    XA(3),
    /// Actions that follow a local transaction of their sender, and only if that was committed.
    MESSAGE(4),
    /// Steps that a client's program takes by itself: the log remembers what came of each, and has the program go on where it fell silent.
    WORKFLOW(5),
    /// A saga that a client's state machine executes, as in Seata. The first branch is the state
    /// machine engine: a commit resumes the saga and a rollback compensates it. The direction can
    /// change until the engine has finished; any other branch is called only after that.
    STATE_MACHINE(6);

    private final int number;

    TransactionMode(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    /// Whether its branches come one by one while it is prepared, rather than all with it.
    public boolean hasRegisteredBranches() {
        return this == TCC || this == XA || this == WORKFLOW || this == STATE_MACHINE;
    }

    /// What is called to complete a branch.
    public BranchOperation forward() {
        return switch (this) {
            case SAGA, MESSAGE, WORKFLOW -> BranchOperation.ACTION;
            case TCC -> BranchOperation.CONFIRM;
            case XA, STATE_MACHINE -> BranchOperation.COMMIT;
        };
    }

    /// What is called to undo a branch. A message is never undone, and a workflow by its program only.
    public BranchOperation backward() {
        return switch (this) {
            case SAGA, MESSAGE, WORKFLOW -> BranchOperation.COMPENSATE;
            case TCC -> BranchOperation.CANCEL;
            case XA, STATE_MACHINE -> BranchOperation.ROLLBACK;
        };
    }
}
