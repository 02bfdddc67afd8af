package io.mainstay.coordination.api;

import io.mainstay.coordination.tree.Znode;

/// The result of one [ZnodeChange].
public sealed interface ZnodeChangeResult {

    /// @param path the actual path, including the sequence number of a sequential znode
    record Created(String path, Znode node) implements ZnodeChangeResult {}

    record Deleted() implements ZnodeChangeResult {}

    /// The data or the ACL was set.
    record Changed(Znode node) implements ZnodeChangeResult {}

    /// The version matched.
    record Checked() implements ZnodeChangeResult {}

    record Failed(CoordinationError error) implements ZnodeChangeResult {}
}
