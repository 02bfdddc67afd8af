package io.mainstay.transactions.service;

import io.mainstay.common.QualifiedName;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.transactions.api.RowLocks;
import io.mainstay.transactions.api.RowLocks.LockOutcome;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Granted;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Unavailable;
import io.mainstay.transactions.lock.command.RowLockCommand;
import io.mainstay.transactions.lock.command.RowLockCommand.Acquire;
import io.mainstay.transactions.lock.command.RowLockCommand.Release;
import io.mainstay.transactions.lock.state.RowLockMachine;
import io.mainstay.transactions.service.GroupUsage.LockUsage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/// Stores the row locks of all namespaces in the [RowLockMachine] of each data raft group. Its
/// databases and gids are qualified names; see [NamespaceRowLocks].
final class RowLockService {

    /// The maximum size of the row names in one command, unless it has only one row.
    private static final int MAX_COMMAND_BYTES = 512 << 10;

    /// Slots are shared with queues. This namespace keeps database names apart from queue names.
    private static final String NAMESPACE = "row-locks";

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final TransactionService transactions;
    private final Supplier<SlotMap> slots;
    private final StoreMemory memory;
    private final ReplicatedService<RowLockMachine, LockOutcome> service =
            ReplicatedService.builder(
                            MachineId.ROW_LOCKS, GroupInfo::isData, _ -> new RowLockMachine())
                    .replies(FieldCodec.of(RowLocks.LockOutcome.class))
                    .query(TransactionQueries.IS_LOCKABLE)
                    .build();

    RowLockService(TransactionService transactions, Supplier<SlotMap> slots, StoreMemory memory) {
        this.memory = memory;
        this.transactions = transactions;
        this.slots = slots;
    }

    ReplicatedService<?, ?> service() {
        return service;
    }

    /// Releases stale locks from now on, in the raft groups that this node leads.
    void startReleasingStaleLocks() {
        service.onLeader(
                leader -> {
                    leader.every(
                            CHECK_INTERVAL,
                            new StaleLockReleaser(
                                            leader.replica().machine(),
                                            transactions::findNeedingLocks,
                                            this)
                                    ::check);
                    return LeaderContext.NOTHING_TO_CLOSE;
                });
    }

    private int groupOf(String database) {
        return slots.get().groupOf(NAMESPACE, database);
    }

    private void submit(RowLockCommand command, Consumer<LockOutcome> done) {
        service.write(
                groupOf(command.database()),
                EncodedCommand.of(RowLockCommand.CODEC, command, command instanceof Release),
                result -> done.accept(result.orElse(Unavailable::new, Unavailable::new)));
    }

    void acquire(String database, String gid, List<String> rows, Consumer<LockOutcome> done) {
        LockUsage added = new LockUsage(rows.size(), rows.stream().mapToLong(String::length).sum());
        long bytes = total().plus(added).heapBytes();
        if (bytes > memory.limitBytes()) {
            done.accept(
                    new Unavailable(
                            "Cannot lock %d more rows: %s"
                                    .formatted(rows.size(), memory.describeExcess(bytes))));
        } else {
            acquireFrom(0, new Acquire(database, gid, rows), new ArrayList<>(), done);
        }
    }

    /// Acquires the rows from index `from` on, one command after the other. If a command fails, the
    /// rows in `newlyLocked` are released before the caller is notified, so that its retry comes
    /// later.
    private void acquireFrom(
            int from, Acquire all, List<String> newlyLocked, Consumer<LockOutcome> done) {
        int end = endOfCommand(all.rows(), from);
        submit(
                new Acquire(all.database(), all.gid(), all.rows().subList(from, end)),
                outcome -> {
                    if (!(outcome instanceof Granted granted)) {
                        releaseFrom(
                                0,
                                new Release(all.database(), all.gid(), newlyLocked),
                                () -> done.accept(outcome));
                        return;
                    }
                    newlyLocked.addAll(granted.newlyLocked());
                    if (end == all.rows().size()) {
                        done.accept(new Granted(newlyLocked));
                    } else {
                        acquireFrom(end, all, newlyLocked, done);
                    }
                });
    }

    void release(String database, String gid, List<String> rows, Runnable done) {
        if (rows.isEmpty()) {
            submit(new Release(database, gid, rows), _ -> done.run());
        } else {
            releaseFrom(0, new Release(database, gid, rows), done);
        }
    }

    private void releaseFrom(int from, Release all, Runnable done) {
        if (from == all.rows().size()) {
            done.run();
            return;
        }
        int end = endOfCommand(all.rows(), from);
        submit(
                new Release(all.database(), all.gid(), all.rows().subList(from, end)),
                _ -> releaseFrom(end, all, done));
    }

    /// Returns the index after the last row that fits into a command that starts at `from`.
    private static int endOfCommand(List<String> rows, int from) {
        long bytes = 0;
        for (int i = from; i < rows.size(); i++) {
            // At most three bytes for a character, and the length.
            bytes += 3L * rows.get(i).length() + Integer.BYTES;
            if (bytes > MAX_COMMAND_BYTES && i > from) {
                return i;
            }
        }
        return rows.size();
    }

    void checkLockable(String database, String gid, List<String> rows, Consumer<Boolean> done) {
        int end = endOfCommand(rows, 0);
        service.read(
                groupOf(database),
                TransactionQueries.IS_LOCKABLE,
                new TransactionQueries.LockCheck(database, gid, rows.subList(0, end)),
                result -> {
                    boolean isLockable = result.orElse(false);
                    if (isLockable && end < rows.size()) {
                        checkLockable(database, gid, rows.subList(end, rows.size()), done);
                    } else {
                        done.accept(isLockable);
                    }
                });
    }

    /// Returns the locks in this node's replica of a raft group.
    LockUsage localUsage(int group) {
        var replica = service.local(group);
        return replica == null
                ? LockUsage.NONE
                : new LockUsage(replica.machine().all().size(), replica.machine().nameChars());
    }

    /// Reports the heap of the locks in this node's replicas.
    void reportNamespaces(ObjLongConsumer<String> sink) {
        service.locals()
                .forEach(
                        replica ->
                                replica.machine()
                                        .all()
                                        .forEach(
                                                (row, gid) ->
                                                        sink.accept(
                                                                QualifiedName.namespaceOf(gid),
                                                                RowLockMachine.heapBytes(
                                                                        1, row.name().length()))));
    }

    /// Returns the locks of the cluster. Those on other nodes were counted a few seconds ago.
    LockUsage total() {
        LockUsage total = LockUsage.NONE;
        for (int number = slots.get().groups(); number > 0; number--) {
            int group = GroupKind.DATA.id(number);
            GroupUsage remote = transactions.stats().remoteUsage(group);
            total = total.plus(remote == null ? localUsage(group) : remote.locks());
        }
        return total;
    }
}
