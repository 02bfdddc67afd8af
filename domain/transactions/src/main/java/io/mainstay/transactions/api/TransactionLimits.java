package io.mainstay.transactions.api;

/// Limits on transaction requests. Lengths are in characters.
public final class TransactionLimits {

    public static final int MAX_GID_LENGTH = 128;

    public static final int MAX_BRANCH_ID_LENGTH = 64;

    public static final int MAX_TARGET_LENGTH = 2_048;

    /// The limit per transaction.
    public static final int MAX_BRANCHES = 200;

    /// The limit for a transaction that grows by [GlobalTransactionCoordinator#addBranch].
    public static final int MAX_ADDED_BRANCHES = 10_000;

    /// The UTF-8 size of one transaction with all its payloads, chosen to fit into a log entry.
    public static final int MAX_BYTES = 1_000_000;

    /// Longer error messages are truncated.
    public static final int MAX_PROBLEM_LENGTH = 300;

    /// Applies to a workflow's result and to its failure reason.
    public static final int MAX_RESULT_LENGTH = 4_096;

    /// A transaction with this many recorded operator actions accepts no further manual retry. The
    /// other actions stay possible: each can succeed only a few times per branch.
    public static final int MAX_AUDIT_ENTRIES = 10_000;

    /// The upper bound of every timeout, backoff and delay.
    public static final long MAX_DURATION_MS = 365L * 86_400_000;

    private TransactionLimits() {}

    /// Whether the string has 1 to 128 printable characters and no spaces.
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
