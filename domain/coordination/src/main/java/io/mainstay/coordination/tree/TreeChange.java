package io.mainstay.coordination.tree;

import org.jspecify.annotations.Nullable;

/// One change that can trigger watches.
///
/// @param node the znode after the change, or before its deletion
/// @param parentAcl the parent's ACL when the znode was created or deleted; `null` if the change
///     fires no child watch. A later change of the same multi may delete or replace the parent.
public record TreeChange(
        Kind kind, String path, Znode node, long zxid, @Nullable ZnodeAcl parentAcl) {

    /// Creates a change that fires no child watch.
    public TreeChange(Kind kind, String path, Znode node, long zxid) {
        this(kind, path, node, zxid, null);
    }

    public enum Kind {
        CREATED,
        DELETED,
        DATA
    }
}
