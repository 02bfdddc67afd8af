package io.mainstay.coordination.tree;

import io.mainstay.common.memory.HeapSize;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Estimates the heap of znodes. The result may differ between replicas, and so only decides
/// whether a write is proposed.
public final class ZnodeSize {

    /// The object and its slot in the parent's B-tree.
    private static final int ZNODE_BYTES = 56;

    private static final int EXTENDED_STAT_BYTES = 56;
    private static final int CHILDREN_BYTES = 32;

    /// One name in this many, at most, is repeated as a separator key of the B-tree.
    private static final int NAMES_PER_SEPARATOR = ZnodeChildren.MAX_WIDTH / 2;

    /// The entry of an ephemeral, container or TTL znode in a set of paths.
    private static final int INDEX_ENTRY_BYTES = 40;

    private static final int ACL_BYTES = 40;
    private static final int ACL_ENTRY_BYTES = 52;

    private ZnodeSize() {}

    /// Returns the heap of a znode without its children.
    static long of(String path, Znode node) {
        return ofContent(node.nameBytes(), node.dataLength())
                + (node.hasExtendedStat() ? EXTENDED_STAT_BYTES : 0)
                + (node.createdChildren() > 0 ? CHILDREN_BYTES : 0)
                + (node.owner() == 0 ? 0 : INDEX_ENTRY_BYTES + HeapSize.of(path))
                + ofAcl(node.acl().entries());
    }

    /// Returns the heap of a znode that is not created yet.
    public static long ofNew(String path, byte @Nullable [] data, List<Acl> acl) {
        return ofContent(HeapSize.encodedLength(path), data == null ? 0 : data.length) + ofAcl(acl);
    }

    /// Returns by how much new data would grow a znode; never negative.
    public static long growth(Znode node, byte @Nullable [] data) {
        return Math.max(
                0,
                ofContent(node.nameBytes(), data == null ? 0 : data.length)
                        - ofContent(node.nameBytes(), node.dataLength()));
    }

    private static long ofContent(long nameBytes, int dataBytes) {
        return ZNODE_BYTES
                + HeapSize.ofBytes(nameBytes + dataBytes)
                + nameBytes / NAMES_PER_SEPARATOR;
    }

    /// Only znodes that come from a snapshot share an ACL other than the open one.
    public static long ofAcl(List<Acl> entries) {
        if (entries.equals(ZnodeAcl.OPEN.entries())) {
            return 0;
        }
        long bytes = ACL_BYTES;
        for (Acl entry : entries) {
            AclIdentity identity = entry.identity();
            bytes += ACL_ENTRY_BYTES + HeapSize.of(identity.scheme()) + HeapSize.of(identity.id());
        }
        return bytes;
    }
}
