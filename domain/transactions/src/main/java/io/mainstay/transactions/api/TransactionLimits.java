package io.mainstay.transactions.api;

/// What is taken. Lengths are characters.
public final class TransactionLimits {

    public static final int MAX_GID_LENGTH = 128;

    public static final int MAX_BRANCH_ID_LENGTH = 64;

    public static final int MAX_TARGET_LENGTH = 2_048;

    /// Of one transaction.
    public static final int MAX_BRANCHES = 200;

    /// Branches of one transaction that grows by [GlobalTransactionCoordinator#addBranch].
    public static final int MAX_ADDED_BRANCHES = 10_000;

    /// Of one transaction with all its payloads, in UTF-8: an entry of the log has room for it.
    public static final int MAX_BYTES = 1_000_000;

    /// What is kept of an error.
    public static final int MAX_PROBLEM_LENGTH = 300;

    /// Of a workflow's result, and of what its program says of a failure.
    public static final int MAX_RESULT_LENGTH = 4_096;

    /// What operators did to one transaction, of which the latest are kept.
    public static final int MAX_AUDIT_ENTRIES = 20;

    /// Longest of all times.
    public static final long MAX_DURATION_MS = 365L * 86_400_000;

    private TransactionLimits() {}

    /// Whether it may name a transaction: 1 to 128 printable characters without spaces.
    public static boolean isValidGid(String gid) {
        return isValidName(gid, MAX_GID_LENGTH);
    }

    public static boolean isValidBranchId(String id) {
        return isValidName(id, MAX_BRANCH_ID_LENGTH);
    }

    private static boolean isValidName(String name, int maxLength) {
        if (name.isEmpty() || name.length() > maxLength) {
            return false;
        }
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean isPlain = c > ' ' && c <= '~';
            if (!isPlain
                    && (Character.isISOControl(c)
                            || Character.isWhitespace(c)
                            || Character.isSurrogate(c))) {
                return false;
            }
        }
        return true;
    }
}
