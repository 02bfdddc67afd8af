package io.mainstay.coordination.tree;

import java.util.List;

/// Shows a new tree to the world.
@FunctionalInterface
public interface TreeListener {

    /// Called on the apply thread of the raft group.
    ///
    /// @param changes that led to it from the one before, in order
    void onChanged(ZnodeTree tree, List<TreeChange> changes);

    /// The same after a snapshot took the place of the tree: what led to it is not known.
    default void onReplaced(ZnodeTree tree) {
        onChanged(tree, List.of());
    }
}
