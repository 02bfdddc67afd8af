package io.mainstay.coordination.api;

/// The reason why a request failed.
public enum CoordinationError {
    /// The znode or its parent does not exist.
    NO_NODE,
    /// The ACL does not permit the operation for the connection's identities.
    NO_AUTH,
    BAD_VERSION,
    /// An ephemeral znode cannot have children.
    NO_CHILDREN_FOR_EPHEMERALS,
    NODE_EXISTS,
    /// A znode with children cannot be deleted.
    NOT_EMPTY,
    INVALID_ACL,
    /// The path, the create mode or the TTL is invalid.
    BAD_ARGUMENTS,
    /// A hard limit under `/zookeeper/quota` would be exceeded.
    QUOTA_EXCEEDED,
    /// The namespace has as many znodes as its quota allows.
    NAMESPACE_QUOTA_EXCEEDED,
    /// The znodes have reached their memory limit, and the change would grow the tree.
    TREE_FULL,
    /// The session was closed or has expired.
    SESSION_EXPIRED,
    /// Another connection owns the session now. This connection must be closed.
    SESSION_MOVED,
    /// Another change in the same atomic write failed.
    ROLLED_BACK,
    /// The node cannot accept writes now. Nothing was applied.
    UNAVAILABLE,
    /// The connection to the leader was lost. The write may have been applied.
    UNKNOWN
}
