package io.mainstay.coordination.state;

import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.tree.TreeEdit;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeAcl;
import io.mainstay.coordination.tree.ZnodeAclResolver;
import io.mainstay.coordination.tree.ZnodePath;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Puts the znodes of another ZooKeeper into a tree with their stats.
///
/// An existing znode is overwritten and keeps its children. Only its sequence counter never goes
/// back, so that a sequential name is not given twice. Quotas count an import but do not limit it.
final class ZnodeImporter {

    private ZnodeImporter() {}

    /// Imports one znode. Returns an error message, or `null` on success.
    ///
    /// @param sourceZxid the last zxid of the source
    static @Nullable String put(TreeEdit edit, ImportedZnode znode, long sourceZxid) {
        String path = znode.path();
        if (!ZnodePath.isValid(path) || path.equals(ZnodePath.CONFIG)) {
            return "the path is invalid or reserved";
        }
        Znode.Stamps stamps = znode.stamps();
        if (Math.max(stamps.czxid(), Math.max(stamps.mzxid(), stamps.pzxid())) > sourceZxid) {
            return "its stat has a zxid above the last zxid of the source";
        }
        long owner = znode.owner();
        boolean expires = owner == Znode.CONTAINER || (owner < 0 && owner >= -Znode.MAX_TTL_MS);
        if (owner != 0 && !(expires && ZnodePath.isDeletable(path))) {
            return "it cannot be ephemeral, a container or a TTL znode";
        }
        if (ZnodeAclResolver.resolve(znode.acl(), List.of()) == null) {
            return "its ACL is invalid or has an unsupported scheme";
        }
        Znode parent = edit.find(ZnodePath.parent(path));
        if (parent == null) {
            return "its parent does not exist";
        }
        Znode existing = edit.find(path);
        if (parent.session() != 0 || (existing != null && existing.session() != 0)) {
            return "it or its parent is an ephemeral znode here";
        }
        Znode node = toZnode(znode, existing == null ? 0 : existing.createdChildren());
        edit.put(path, node);
        String quotaRoot = ZnodeQuotas.findQuotaRoot(edit, path);
        if (quotaRoot != null) {
            long moreBytes =
                    (long) node.dataLength() - (existing == null ? 0 : existing.dataLength());
            ZnodeQuotas.addUsage(edit, quotaRoot, existing == null ? 1 : 0, moreBytes);
        }
        // The source's usage is stale in its files, and counts its ephemeral znodes.
        ZnodeQuotas.initUsage(edit, path);
        return null;
    }

    private static Znode toZnode(ImportedZnode znode, int createdHere) {
        Znode.Versions versions = znode.versions();
        // Unsigned, because the counter continues in the negative range when it overflows.
        int created =
                Integer.compareUnsigned(createdHere, versions.createdChildren()) > 0
                        ? createdHere
                        : versions.createdChildren();
        ZnodeAcl acl = new ZnodeAcl(znode.acl());
        return Znode.restored(
                ZnodePath.name(znode.path()),
                znode.data(),
                acl.equals(ZnodeAcl.OPEN) ? ZnodeAcl.OPEN : acl,
                znode.owner(),
                znode.stamps(),
                new Znode.Versions(versions.data(), versions.acl(), created));
    }
}
