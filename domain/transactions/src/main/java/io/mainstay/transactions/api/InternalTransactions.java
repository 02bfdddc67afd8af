package io.mainstay.transactions.api;

import java.util.regex.Pattern;

/// Recognizes the transactions that the node begins itself: the runs of jobs, and half messages.
///
/// The permissions of a job or a virtual host govern them, so the clients of the namespace can
/// neither create nor change them. Their gids are reserved by format, which every node can check
/// without a read, even before the transaction exists.
public final class InternalTransactions {

    private static final Pattern JOB_RUN = Pattern.compile("job-[A-Za-z0-9._-]{1,80}-\\d{13}");
    private static final Pattern HALF_MESSAGE = Pattern.compile(".*@[0-9a-f]{32}");

    private InternalTransactions() {}

    public static String jobRunGid(String job, long dueMs) {
        return "job-" + job + "-" + dueMs;
    }

    static boolean isJobRun(String gid) {
        return gid.startsWith("job-") && JOB_RUN.matcher(gid).matches();
    }

    public static boolean isReserved(String gid) {
        return isJobRun(gid) || (gid.indexOf('@') >= 0 && HALF_MESSAGE.matcher(gid).matches());
    }

    /// Also recognizes a half message whose gid is its message id, as before format level 7.
    public static boolean isInternal(GlobalTransaction transaction) {
        return isReserved(transaction.gid()) || isHalfMessage(transaction);
    }

    public static boolean isHalfMessage(GlobalTransaction transaction) {
        return transaction.branches().size() == 1
                && transaction
                        .branches()
                        .getFirst()
                        .forward()
                        .target()
                        .startsWith(QueueAddress.MESSAGE_SCHEME);
    }
}
