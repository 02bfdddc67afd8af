package io.mainstay.coordination.service;

import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeSize;
import io.mainstay.coordination.tree.ZnodeTree;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Estimates the heap that znode writes add.
final class ZnodeGrowth {

    private ZnodeGrowth() {}

    /// Returns the number of bytes by which the changes would grow the tree. Deletions are not
    /// subtracted.
    static long of(ZnodeTree tree, List<ZnodeChange> changes) {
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

    static long ofImport(ZnodeTree tree, List<ImportedZnode> znodes) {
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
}
