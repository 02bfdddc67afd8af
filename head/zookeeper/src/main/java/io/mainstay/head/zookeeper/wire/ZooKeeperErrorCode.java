package io.mainstay.head.zookeeper.wire;

import io.mainstay.coordination.api.CoordinationError;

/// ZooKeeper's error codes.
public final class ZooKeeperErrorCode {

    public static final int OK = 0;
    public static final int RUNTIME_INCONSISTENCY = -2;
    public static final int MARSHALLING = -5;
    public static final int UNIMPLEMENTED = -6;
    public static final int BAD_ARGUMENTS = -8;
    public static final int NO_NODE = -101;
    public static final int NO_AUTH = -102;
    public static final int NODE_EXISTS = -110;
    public static final int AUTH_FAILED = -115;
    public static final int NOT_READ_ONLY = -119;
    public static final int NO_WATCHER = -121;
    public static final int RECONFIG_DISABLED = -123;

    private ZooKeeperErrorCode() {}

    /// Maps an error to its wire code. Some errors close the connection instead, see
    /// [#closesConnection].
    public static int of(CoordinationError error) {
        return switch (error) {
            case NO_NODE -> NO_NODE;
            case NO_AUTH -> NO_AUTH;
            case BAD_VERSION -> -103;
            case NO_CHILDREN_FOR_EPHEMERALS -> -108;
            case NODE_EXISTS -> NODE_EXISTS;
            case NOT_EMPTY -> -111;
            case SESSION_EXPIRED -> -112;
            case INVALID_ACL -> -114;
            // Not -125, which clients older than 3.7 cannot decode.
            case BAD_ARGUMENTS, TREE_FULL, NAMESPACE_QUOTA_EXCEEDED -> BAD_ARGUMENTS;
            case QUOTA_EXCEEDED -> -125;
            case ROLLED_BACK -> RUNTIME_INCONSISTENCY;
            case SESSION_MOVED, UNAVAILABLE, UNKNOWN -> -4;
        };
    }

    /// Returns whether the error is reported by closing the connection. The client then tries
    /// another node, or reports an unknown outcome to its application.
    public static boolean closesConnection(CoordinationError error) {
        return switch (error) {
            case SESSION_EXPIRED, SESSION_MOVED, UNAVAILABLE, UNKNOWN -> true;
            default -> false;
        };
    }
}
