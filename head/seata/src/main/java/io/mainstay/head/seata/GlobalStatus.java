package io.mainstay.head.seata;

import io.mainstay.transactions.api.GlobalTransaction;

/// Seata's status codes of a global transaction. Only codes up to 15 are used, which clients of
/// every version can decode.
final class GlobalStatus {

    static final int BEGIN = 1;
    static final int COMMITTING = 2;
    static final int COMMIT_RETRYING = 3;
    static final int ROLLBACKING = 4;
    static final int ROLLBACK_RETRYING = 5;
    static final int TIMEOUT_ROLLBACKING = 6;
    static final int TIMEOUT_ROLLBACK_RETRYING = 7;
    static final int COMMITTED = 9;
    static final int ROLLBACKED = 11;
    static final int ROLLBACK_FAILED = 12;
    static final int TIMEOUT_ROLLBACKED = 13;
    static final int TIMEOUT_ROLLBACK_FAILED = 14;

    /// The status of a transaction that does not exist. In a saga's report: it failed with nothing
    /// to compensate.
    static final int FINISHED = 15;

    private GlobalStatus() {}

    /// @param isCommit whether this is the response to a commit. Clients notice a commit that did
    ///     not happen only by one of the timeout codes, whatever caused the rollback
    static int of(GlobalTransaction transaction, boolean isCommit) {
        boolean isTimeout = isCommit || transaction.hasTimedOut();
        int failed = isTimeout ? TIMEOUT_ROLLBACK_FAILED : ROLLBACK_FAILED;
        return switch (transaction.status()) {
            case PREPARED -> BEGIN;
            case SUBMITTED -> transaction.isStalled() ? COMMIT_RETRYING : COMMITTING;
            case SUCCEEDED -> COMMITTED;
            case ABORTING -> {
                if (isCommit || !transaction.isStalled()) {
                    yield isTimeout ? TIMEOUT_ROLLBACKING : ROLLBACKING;
                }
                if (transaction.problem().equals(SeataBranchResponse.DIRTY_WRITE)) {
                    yield failed;
                }
                yield isTimeout ? TIMEOUT_ROLLBACK_RETRYING : ROLLBACK_RETRYING;
            }
            case FAILED ->
                    transaction.isStopped() ? failed : isTimeout ? TIMEOUT_ROLLBACKED : ROLLBACKED;
        };
    }
}
