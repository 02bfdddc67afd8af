package io.mainstay.coordination.watch;

import io.mainstay.coordination.tree.ZnodeAcl;

/// What a watcher is told. One object for all who are told of a change, so that it can be encoded
/// once.
///
/// @param zxid of the change; -1: found when a client came back
/// @param acl who may read the znode: others are not told
public record WatchEvent(Kind kind, String path, long zxid, ZnodeAcl acl) {

    public enum Kind {
        CREATED,
        DELETED,
        DATA_CHANGED,
        CHILDREN_CHANGED
    }
}
