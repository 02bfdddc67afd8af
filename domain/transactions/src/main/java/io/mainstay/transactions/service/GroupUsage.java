package io.mainstay.transactions.service;

import io.mainstay.common.codec.Appended;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.lock.state.RowLockMachine;

import java.util.Collection;

/// This domain's stats for one raft group, as sampled at one replica.
///
/// @param source identifies the replica. `succeeded` and `failed` count from its start, so only
///     samples of the same source are comparable
/// @param oldestCreatedMs of the open transactions; [Long#MAX_VALUE] if there is none
/// @param openBytes the approximate heap size of the open transactions
/// @param retainedBytes the heap of the ended transactions
@Encoded
record GroupUsage(
        long source,
        long open,
        long stalled,
        long parked,
        long oldestCreatedMs,
        long openBytes,
        long retained,
        long succeeded,
        long failed,
        long discrepancies,
        LockUsage locks,
        @Appended long retainedBytes) {

    static final FieldCodec<GroupUsage> CODEC = FieldCodec.of(GroupUsage.class);

    /// @param chars the total length of the rows' names
    record LockUsage(long rows, long chars) {
        static final LockUsage NONE = new LockUsage(0, 0);

        /// Estimates the heap of the locks.
        long heapBytes() {
            return RowLockMachine.heapBytes(rows, chars);
        }

        LockUsage plus(LockUsage other) {
            return new LockUsage(rows + other.rows, chars + other.chars);
        }
    }

    static GroupUsage sample(TransactionGroup group, long discrepancies, LockUsage locks) {
        Collection<GlobalTransaction> open = group.view().open();
        long stalled = 0;
        long parked = 0;
        long oldest = Long.MAX_VALUE;
        long bytes = 0;
        for (GlobalTransaction each : open) {
            stalled += each.isStalled() ? 1 : 0;
            parked += each.isParked() ? 1 : 0;
            oldest = Math.min(oldest, each.createdMs());
            bytes += each.heapBytes();
        }
        return new GroupUsage(
                group.instanceId(),
                open.size(),
                stalled,
                parked,
                oldest,
                bytes,
                group.retainedCount(),
                group.view().succeededCount(),
                group.view().failedCount(),
                discrepancies,
                locks,
                group.retainedBytes());
    }
}
