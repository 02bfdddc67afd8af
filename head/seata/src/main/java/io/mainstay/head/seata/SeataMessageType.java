package io.mainstay.head.seata;

/// Seata's message type codes. The code of a response is that of its request plus one.
final class SeataMessageType {

    static final int BEGIN = 1;
    static final int BRANCH_COMMIT = 3;
    static final int BRANCH_ROLLBACK = 5;
    static final int COMMIT = 7;
    static final int ROLLBACK = 9;
    static final int BRANCH_REGISTER = 11;
    static final int BRANCH_REPORT = 13;
    static final int STATUS = 15;
    static final int REPORT = 17;
    static final int LOCK_QUERY = 21;
    static final int MERGED = 59;
    static final int REGISTER_TM = 101;
    static final int REGISTER_RM = 103;
    static final int DELETE_UNDO_LOG = 111;

    private SeataMessageType() {}
}
