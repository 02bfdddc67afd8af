package io.mainstay.coordination.api;

import io.mainstay.coordination.tree.Znode;

/// What became of one change.
public sealed interface ZnodeChangeResult {

    /// @param path with the number of a sequential znode
    record Created(String path, Znode node) implements ZnodeChangeResult {}

    record Deleted() implements ZnodeChangeResult {}

    /// Data or access list are new.
    record Changed(Znode node) implements ZnodeChangeResult {}

    /// The version was the right one.
    record Checked() implements ZnodeChangeResult {}

    record Failed(CoordinationError error) implements ZnodeChangeResult {}
}
