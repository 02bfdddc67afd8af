package io.mainstay.head.http.coordination;

import io.mainstay.coordination.tree.Znode;

import org.jspecify.annotations.Nullable;

/// The path and stat of a znode.
///
/// @param session the session that owns an ephemeral znode
record ZnodeStatJson(
        String path,
        int version,
        long createdMs,
        long changedMs,
        long czxid,
        long mzxid,
        @Nullable String session,
        @Nullable Boolean container,
        @Nullable Long ttlMs) {

    static ZnodeStatJson of(String path, Znode node) {

        return new ZnodeStatJson(
                path,
                node.version(),
                node.ctimeMs(),
                node.mtimeMs(),
                node.czxid(),
                node.mzxid(),
                node.session() == 0 ? null : "0x" + Long.toHexString(node.session()),
                node.isContainer() ? true : null,
                node.ttlMs() > 0 ? node.ttlMs() : null);
    }
}
