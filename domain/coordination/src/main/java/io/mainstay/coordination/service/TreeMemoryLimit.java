package io.mainstay.coordination.service;

import io.mainstay.common.memory.StoreMemory;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.state.CoordinationMachine;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeSize;
import io.mainstay.coordination.tree.ZnodeTree;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Charges the growth of znode writes to the memory of all trees. Thread-safe.
public final class TreeMemoryLimit {

    /// Keeps the snapshot of a tree below 2 GiB. Larger trees have not been tested.
    private static final long MAX_ONE_TREE_BYTES = 1_792L << 20;

    private final StoreMemory memory;

    public TreeMemoryLimit(StoreMemory memory) {
        this.memory = memory;
    }

    /// Returns the number of bytes by which the changes would grow the tree. Deletions are not
    /// subtracted.
    static long growth(ZnodeTree tree, List<ZnodeChange> changes) {
        long bytes = 0;
        for (ZnodeChange change : changes) {
            bytes +=
                    switch (change) {
                        case ZnodeChange.Create create when create.mode().isSequential() ->
                                ZnodeSize.ofNew(create.path(), create.data(), create.acl());
                        case ZnodeChange.Create create ->
                                growthOfPut(tree, create.path(), create.data(), create.acl());
                        case ZnodeChange.SetData set ->
                                growthOfData(tree.find(set.path()), set.data());
                        case ZnodeChange.SetAcl set ->
                                growthOfAcl(tree.find(set.path()), set.acl());
                        case ZnodeChange.Delete _,
                                ZnodeChange.CheckVersion _,
                                ZnodeChange.CheckCreation _ ->
                                0;
                    };
        }
        return bytes;
    }

    static long growthOfImport(ZnodeTree tree, List<ImportedZnode> znodes) {
        return znodes.stream()
                .mapToLong(one -> growthOfPut(tree, one.path(), one.data(), one.acl()))
                .sum();
    }

    private static long growthOfPut(
            ZnodeTree tree, String path, byte @Nullable [] data, List<Acl> acl) {
        Znode existing = tree.find(path);
        return existing == null
                ? ZnodeSize.ofNew(path, data, acl)
                : growthOfData(existing, data) + growthOfAcl(existing, acl);
    }

    /// A znode that does not exist may be created by a write in flight.
    private static long growthOfData(@Nullable Znode existing, byte @Nullable [] data) {
        return existing == null
                ? ZnodeSize.ofNew("", data, List.of())
                : ZnodeSize.growth(existing, data);
    }

    private static long growthOfAcl(@Nullable Znode existing, List<Acl> acl) {
        long before = existing == null ? 0 : ZnodeSize.ofAcl(existing.acl().entries());
        return Math.max(0, ZnodeSize.ofAcl(acl) - before);
    }

    /// Reserves memory for a write until [#release] is called.
    ///
    /// @return an error message if a limit would be exceeded, or `null` on success
    @Nullable String reserve(CoordinationMachine tree, long growth) {
        long treeBytes = tree.heapBytes() + memory.reservedBytes() + growth;
        return growth == 0 || treeBytes <= MAX_ONE_TREE_BYTES
                ? memory.reserve(growth)
                : "the tree would take %,d bytes, above the max of one tree (%,d): delete znodes"
                        .formatted(treeBytes, MAX_ONE_TREE_BYTES);
    }

    void release(long growth) {
        memory.release(growth);
    }
}
