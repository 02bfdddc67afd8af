package io.mainstay.coordination.watch;

import io.mainstay.coordination.tree.ZnodeAcl;

/// A notification for watchers. All watchers of a change share one instance, so that it can be
/// encoded once.
///
/// @param zxid the zxid of the change, or -1 for a missed change that was detected on reconnect
/// @param acl the znode's ACL; clients without read permission are not notified
public record WatchEvent(Kind kind, String path, long zxid, ZnodeAcl acl) {

    public enum Kind {
        CREATED,
        DELETED,
        DATA_CHANGED,
        CHILDREN_CHANGED
    }
}
