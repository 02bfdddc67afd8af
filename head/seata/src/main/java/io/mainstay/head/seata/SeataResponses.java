package io.mainstay.head.seata;

import io.mainstay.head.seata.SeataFields.Writer;

import java.util.List;

/// Encodes the bodies of responses to Seata clients.
final class SeataResponses {

    /// Seata's error codes.
    static final int UNKNOWN = 0;

    static final int BEGIN_FAILED = 1;
    static final int LOCK_CONFLICT = 2;
    static final int BRANCH_REGISTER_FAILED = 6;
    static final int TRANSACTION_NOT_FOUND = 10;
    static final int NOT_ACTIVE = 11;

    static final int REPORT_FAILED = 7;
    static final int BRANCH_NOT_FOUND = 9;

    private SeataResponses() {}

    private static Writer success(int type) {
        return new Writer(type + 1).number(1, 1).number(UNKNOWN, 1);
    }

    private static Writer failure(int type, String message, int code) {
        return new Writer(type + 1).number(0, 1).string(message).number(code, 1);
    }

    /// Reads the result code that follows the type. A merged response has none.
    static boolean isFailure(byte[] response) {
        return response[Short.BYTES] == 0;
    }

    static byte[] registerResult(boolean isRm, boolean isAccepted, String version) {
        return new Writer((isRm ? SeataMessageType.REGISTER_RM : SeataMessageType.REGISTER_TM) + 1)
                .number(isAccepted ? 1 : 0, 1)
                .string(version)
                .toByteArray();
    }

    static byte[] beginSuccess(String xid) {
        return success(SeataMessageType.BEGIN).string(xid).string("").toByteArray();
    }

    static byte[] beginFailure(String message) {
        return failure(SeataMessageType.BEGIN, message, BEGIN_FAILED)
                .string("")
                .string("")
                .toByteArray();
    }

    /// Encodes the response to a global commit, rollback, status or report request.
    static byte[] globalStatus(int type, int status) {
        return success(type).number(status, 1).toByteArray();
    }

    static byte[] branchRegistered(long id) {
        return success(SeataMessageType.BRANCH_REGISTER).number(id, Long.BYTES).toByteArray();
    }

    static byte[] branchRejected(String message, int code) {
        return failure(SeataMessageType.BRANCH_REGISTER, message, code)
                .number(0, Long.BYTES)
                .toByteArray();
    }

    static byte[] reportSuccess() {
        return success(SeataMessageType.BRANCH_REPORT).toByteArray();
    }

    static byte[] reportFailure(String message, int code) {
        return failure(SeataMessageType.BRANCH_REPORT, message, code).toByteArray();
    }

    static byte[] lockQueryFailure(String message) {
        return failure(SeataMessageType.LOCK_QUERY, message, UNKNOWN)
                .number(0, Short.BYTES)
                .toByteArray();
    }

    static byte[] lockQueryResult(boolean isLockable) {
        return success(SeataMessageType.LOCK_QUERY)
                .number(isLockable ? 1 : 0, Short.BYTES)
                .toByteArray();
    }

    /// Encodes the responses to a merged request, in request order.
    static byte[] merged(List<byte[]> all) {
        int bytes = Short.BYTES;
        for (byte[] each : all) {
            bytes += each.length;
        }
        Writer out =
                new Writer(SeataMessageType.MERGED + 1)
                        .number(bytes, Integer.BYTES)
                        .number(all.size(), Short.BYTES);
        all.forEach(out::bytes);
        return out.toByteArray();
    }
}
