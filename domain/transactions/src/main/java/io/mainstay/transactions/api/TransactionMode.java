package io.mainstay.transactions.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;

/// The protocol that a global transaction follows. The numbers are persisted and must never be
/// reused.
public enum TransactionMode implements NumberedEnum {
    /// A series of actions, each with a compensation that is called if a later action fails.
    SAGA(1),
    /// Try-confirm-cancel: each branch reserves its resources, then all are confirmed or all are
    /// cancelled.
    TCC(2),
    /// Two-phase commit: a database prepares each branch, then all are committed or all are rolled
    /// back.
    XA(3),
    /// A transactional message: actions that run only if the sender's local transaction was
    /// committed.
    MESSAGE(4),
    /// Steps that the application executes itself. The log records each step's result, and the
    /// application is called to resume if it stops reporting.
    @Since(FormatLevel.TOOLS)
    WORKFLOW(5),
    /// A saga that a client's state machine executes, as in Seata. The first branch is the state
    /// machine engine: a commit resumes the saga and a rollback compensates it. The direction can
    /// change until the engine has finished; any other branch is called only after that.
    @Since(FormatLevel.V0_3)
    STATE_MACHINE(6);

    private final int number;

    TransactionMode(int number) {
        this.number = number;
    }

    @Override
    public int number() {
        return number;
    }

    /// Whether branches are registered one by one while the transaction is prepared, instead of at
    /// its creation.
    public boolean hasRegisteredBranches() {
        return this == TCC || this == XA || this == WORKFLOW || this == STATE_MACHINE;
    }

    /// Returns the operation that completes a branch.
    public BranchOperation forward() {
        return switch (this) {
            case SAGA, MESSAGE, WORKFLOW -> BranchOperation.ACTION;
            case TCC -> BranchOperation.CONFIRM;
            case XA, STATE_MACHINE -> BranchOperation.COMMIT;
        };
    }

    /// Returns the operation that rolls back a branch. A message is never rolled back, and a
    /// workflow only by its application.
    public BranchOperation backward() {
        return switch (this) {
            case SAGA, MESSAGE, WORKFLOW -> BranchOperation.COMPENSATE;
            case TCC -> BranchOperation.CANCEL;
            case XA, STATE_MACHINE -> BranchOperation.ROLLBACK;
        };
    }
}
