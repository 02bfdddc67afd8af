package io.mainstay.kernel.controller;

import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/// Keeps a node from copying more registry and keys groups than fit its heap, as when a full cluster
/// shrinks. Such a move waits, and its source keeps the replica. Confined to one thread.
final class ShardHeapGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ShardHeapGuard.class);

    /// Above this share of a store's limit, groups are copied one at a time.
    private static final double SERIAL_FILL = 0.5;

    /// Above 1, so that a full cluster can still rebuild the replicas of a failed node.
    private static final double MAX_FILL = 1.1;

    private final int self;
    private final MemoryTree memory;
    private final Set<Integer> logged = new HashSet<>();

    ShardHeapGuard(int self, MemoryTree memory) {
        this.self = self;
        this.memory = memory;
    }

    /// Returns those of the missing replicas that may be copied now.
    Set<Integer> admit(Set<Integer> missing, DataGroups intent, IntPredicate isHosted) {
        logged.retainAll(missing);
        Set<Integer> admitted = new TreeSet<>();
        for (int id : missing) {
            boolean holdsHeap =
                    !GroupKind.DATA.has(id)
                            && intent.find(id) instanceof DataGroup group
                            && group.isActive();
            if (!holdsHeap || hasRoom(id, intent, isHosted.or(admitted::contains))) {
                admitted.add(id);
            }
        }
        return admitted;
    }

    private boolean hasRoom(int id, DataGroups intent, IntPredicate isHosted) {
        GroupKind kind = GroupKind.of(id);
        StoreMemory store =
                memory.store(kind == GroupKind.KEYS ? StoreKind.KEYS : StoreKind.INSTANCES);
        double fill = (double) store.usedBytes() / Math.max(1, store.limitBytes());
        if (fill > MAX_FILL) {
            if (logged.add(id)) {
                LOG.warn(
                        "Not copying raft group {} to this node: {}",
                        GroupInfo.of(id).name(),
                        store.describeExcess(store.usedBytes()));
            }
            return false;
        }
        return fill < SERIAL_FILL
                || intent.byId().values().stream()
                        .noneMatch(
                                other ->
                                        kind.has(other.id())
                                                && other.catchingUp().contains(self)
                                                && isHosted.test(other.id()));
    }
}
