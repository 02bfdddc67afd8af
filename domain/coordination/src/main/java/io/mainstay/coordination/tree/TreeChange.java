package io.mainstay.coordination.tree;

/// One change that can trigger watches.
///
/// @param node the znode after the change, or before its deletion
public record TreeChange(Kind kind, String path, Znode node, long zxid) {

    public enum Kind {
        CREATED,
        DELETED,
        DATA
    }
}
