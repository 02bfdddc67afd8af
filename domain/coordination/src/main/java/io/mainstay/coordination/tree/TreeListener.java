package io.mainstay.coordination.tree;

import java.util.List;

/// Receives each new version of the znode tree that the state machine publishes.
@FunctionalInterface
public interface TreeListener {

    /// Called on the apply thread of the raft group.
    ///
    /// @param changes the changes since the previous tree, in order
    void onChanged(ZnodeTree tree, List<TreeChange> changes);

    /// Called instead of [#onChanged] after a snapshot replaced the tree, when the changes are
    /// unknown.
    default void onReplaced(ZnodeTree tree) {
        onChanged(tree, List.of());
    }

    /// Returns the listener for the znodes of a namespace other than `default`. Any thread.
    default TreeListener in(String namespace) {
        return (_, _) -> {};
    }
}
