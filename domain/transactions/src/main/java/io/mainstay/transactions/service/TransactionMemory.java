package io.mainstay.transactions.service;

import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionDraft;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.function.ObjLongConsumer;

/// Charges transactions and row locks to the node's memory, and rejects their growth at the limit.
/// Thread-safe.
final class TransactionMemory {
    /// A transaction that retains no more is always accepted, because it displaces an ended one.
    private static final int SMALL_RETAINED_BYTES = 4 << 10;

    private final StoreMemory open;
    private final StoreMemory ended;
    private final TransactionStatsCache stats;
    private final Map<Integer, TransactionGroup> groups;

    /// @param groups a live map of this node's replicas
    TransactionMemory(
            MemoryTree tree,
            TransactionStatsCache stats,
            Map<Integer, TransactionGroup> groups,
            RowLockService locks) {
        this.stats = stats;
        this.groups = groups;
        open = tree.store(StoreKind.TRANSACTIONS);
        open.measureWith(stats::lastOpenBytes);
        open.measureNamespacesWith(sink -> reportNamespaces(false, sink));
        ended = tree.store(StoreKind.ENDED_TRANSACTIONS);
        ended.measureWith(stats::lastRetainedBytes);
        ended.measureNamespacesWith(sink -> reportNamespaces(true, sink));
        tree.store(StoreKind.ROW_LOCKS).measureWith(stats::lastLockBytes);
        tree.store(StoreKind.ROW_LOCKS).measureNamespacesWith(locks::reportNamespaces);
    }

    private void reportNamespaces(boolean hasEnded, ObjLongConsumer<String> sink) {
        for (TransactionGroup group : groups.values()) {
            for (GlobalTransaction each : hasEnded ? group.view().all() : group.view().open()) {
                if (each.hasEnded() == hasEnded) {
                    sink.accept(QualifiedName.namespaceOf(each.gid()), each.heapBytes());
                }
            }
        }
    }

    /// Returns null if the transaction may begin.
    @Nullable Rejected<GlobalTransaction> checkBegin(TransactionDraft draft) {
        if (ended.usedBytes() > ended.limitBytes()
                && draft.retainedBytes() > SMALL_RETAINED_BYTES) {
            return new Rejected<>(
                    Result.Kind.LIMIT,
                    "Large transaction rejected: %s, or lower transactions.keep."
                            .formatted(ended.describeExcess(ended.usedBytes())));
        }
        return checkGrowth();
    }

    /// Returns null if an open transaction may grow.
    @Nullable Rejected<GlobalTransaction> checkGrowth() {
        long bytes = stats.openBytes();
        return bytes > open.limitBytes()
                ? new Rejected<>(
                        Result.Kind.LIMIT,
                        "Transaction rejected: %s.".formatted(open.describeExcess(bytes)))
                : null;
    }
}
