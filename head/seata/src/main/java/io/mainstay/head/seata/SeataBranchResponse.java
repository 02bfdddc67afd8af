package io.mainstay.head.seata;

import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/// A client's response to a branch commit or rollback.
///
/// @param status Seata's branch status; 0 if there was no usable response
/// @param problem the error message; empty if there is none
record SeataBranchResponse(int status, String problem) {

    static final int PHASE_ONE_FAILED = 3;
    static final int COMMITTED = 5;
    static final int COMMIT_FAILED = 6;
    static final int ROLLED_BACK = 8;
    static final int ROLLBACK_FAILED = 9;
    static final int PHASE_ONE_READ_ONLY = 13;
    static final int PHASE_ONE_PREPARE_FAILED = 15;
    private static final int COMMIT_FAILED_FINALLY = 7;
    private static final int ROLLBACK_FAILED_FINALLY = 10;
    private static final int COMMIT_XAER_NOTA = 11;
    private static final int ROLLBACK_XAER_NOTA = 12;

    static final String DIRTY_WRITE =
            "dirty write: a row was changed outside the global transaction. Restore the row and"
                    + " retry, or repair the data, delete the branch's undo_log row and retry";

    static SeataBranchResponse none(String problem) {
        return new SeataBranchResponse(0, problem);
    }

    /// ```
    /// kind | result (1: success) | message, on failure | error code | xid | branch id | status
    /// ```
    static SeataBranchResponse read(ByteBuffer in) {
        try {
            int kind = in.getShort();
            if (kind != SeataMessageType.BRANCH_COMMIT + 1
                    && kind != SeataMessageType.BRANCH_ROLLBACK + 1) {
                return none("the application responded with message type " + kind);
            }
            boolean isSuccess = in.get() == 1;
            String message = isSuccess ? "" : SeataFields.string(in);
            in.get();
            SeataFields.string(in);
            in.getLong();
            int status = in.get();
            return isSuccess || (status != COMMITTED && status != ROLLED_BACK)
                    ? new SeataBranchResponse(status, message)
                    : none("the application failed: " + message);
        } catch (BufferUnderflowException | IllegalArgumentException unreadable) {
            return none("the application's response is malformed");
        }
    }

    /// Whether the database does not know the XA branch on the connection that received the
    /// request.
    boolean isUnknownXaBranch() {
        return status == COMMIT_XAER_NOTA || status == ROLLBACK_XAER_NOTA;
    }

    CallResult result(SeataBranchType type, BranchOperation op) {
        if (status == (op == BranchOperation.COMMIT ? COMMITTED : ROLLED_BACK)) {
            return CallResult.SUCCESS;
        }
        if (isUnknownXaBranch()) {
            // Retried without backoff: the instance that holds the branch may reconnect any time.
            return new CallResult(Kind.ONGOING, "the database does not know the XA branch");
        }
        if (type == SeataBranchType.AT && status == ROLLBACK_FAILED_FINALLY) {
            return CallResult.unknown(DIRTY_WRITE);
        }
        String cause = problem.isEmpty() ? "; see its log" : ": " + problem;
        return CallResult.unknown(
                switch (status) {
                    case 0 -> problem.isEmpty() ? "the application failed; see its log" : problem;
                    case COMMIT_FAILED, COMMIT_FAILED_FINALLY ->
                            "the application failed to commit the branch" + cause;
                    case ROLLBACK_FAILED, ROLLBACK_FAILED_FINALLY ->
                            "the application failed to roll back the branch" + cause;
                    default -> "the application responded with branch status " + status + cause;
                });
    }
}
