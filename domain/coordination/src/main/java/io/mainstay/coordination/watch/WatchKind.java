package io.mainstay.coordination.watch;

/// The type of a watch.
public enum WatchKind {
    /// Fires once, when the znode is created or deleted or its data changes.
    DATA(1),
    /// Fires once, when a child is created or deleted or the znode is deleted.
    CHILDREN(2),
    /// Fires on every event of the two types above, and stays set.
    PERSISTENT(4),
    /// Fires whenever the znode or a descendant is created or deleted or its data changes, and
    /// stays set.
    RECURSIVE(8);

    final int bit;

    WatchKind(int bit) {
        this.bit = bit;
    }
}
