package io.mainstay.coordination.service;

import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeTree;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Bounds the heap that the trees of a node take. Thread-safe.
///
/// A start holds a tree and its snapshot in the heap at once, so a tree that fills the heap would
/// stop the node for good. The node that receives a write checks it before it is proposed: heaps
/// differ between nodes, so the state machine cannot. Sizes are estimates.
public final class TreeMemoryLimit {

    /// The heap that a znode with a short name takes beside its data.
    private static final int ZNODE_BYTES = 100;

    /// A snapshot is loaded into one buffer, which holds less than 2 GiB.
    private static final long MAX_ONE_TREE_BYTES = 1_792L << 20;

    private final long maxBytes;
    private final LongSupplier usedBytes;

    /// The growth of writes that are admitted but not applied yet.
    private final AtomicLong pendingBytes = new AtomicLong();

    /// @param usedBytes the sum of [#bytes] over all trees
    public TreeMemoryLimit(long maxBytes, LongSupplier usedBytes) {
        this.maxBytes = maxBytes;
        this.usedBytes = usedBytes;
    }

    static long bytes(CoordinationMachine tree) {
        return tree.dataBytes() + tree.znodeCount() * ZNODE_BYTES;
    }

    /// Returns the number of bytes by which the changes would grow the tree. Deletions are not
    /// subtracted.
    static long growth(ZnodeTree tree, List<ZnodeChange> changes) {
        long bytes = 0;
        for (ZnodeChange change : changes) {
            if (change instanceof ZnodeChange.Create create) {
                Znode existing = create.mode().isSequential() ? null : tree.find(create.path());
                bytes += growth(existing, create.data());
            } else if (change instanceof ZnodeChange.SetData set) {
                bytes += growth(tree.find(set.path()), set.data());
            }
        }
        return bytes;
    }

    static long growthOfImport(ZnodeTree tree, List<ImportedZnode> znodes) {
        return znodes.stream().mapToLong(one -> growth(tree.find(one.path()), one.data())).sum();
    }

    private static long growth(@Nullable Znode existing, byte @Nullable [] data) {
        long length = data == null ? 0 : data.length;
        return existing == null
                ? ZNODE_BYTES + length
                : Math.max(0, length - existing.dataLength());
    }

    /// Reserves memory for a write until [#release] is called.
    ///
    /// @return an error message if a limit would be exceeded, or `null` on success
    @Nullable String reserve(CoordinationMachine tree, long growth) {
        if (growth == 0) {
            return null;
        }
        long pending = pendingBytes.addAndGet(growth);
        long totalBytes = usedBytes.getAsLong() + pending;
        long treeBytes = bytes(tree) + pending;
        if (totalBytes <= maxBytes && treeBytes <= MAX_ONE_TREE_BYTES) {
            return null;
        }
        release(growth);
        return totalBytes > maxBytes
                ? "znodes would take %,d bytes, above coordination.max-tree-bytes (%,d): delete znodes, or give the node a larger heap"
                        .formatted(totalBytes, maxBytes)
                : "the tree would take %,d bytes, above the max of one tree (%,d): delete znodes"
                        .formatted(treeBytes, MAX_ONE_TREE_BYTES);
    }

    void release(long growth) {
        if (growth != 0) {
            pendingBytes.addAndGet(-growth);
        }
    }
}
