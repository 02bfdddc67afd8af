package io.mainstay.transactions.service;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.transactions.api.RowLocks.LockOutcome;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Granted;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Unavailable;
import io.mainstay.transactions.lock.command.RowLockCommand;
import io.mainstay.transactions.lock.command.RowLockCommand.Acquire;
import io.mainstay.transactions.lock.command.RowLockCommand.Release;
import io.mainstay.transactions.lock.state.RowLockMachine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Stores the row locks of all namespaces in the [RowLockMachine] of each data raft group. Its
/// databases and gids are qualified names; see [NamespaceRowLocks].
final class RowLockService {

    /// The maximum size of the row names in one command, unless it has only one row.
    private static final int MAX_COMMAND_BYTES = 512 << 10;

    /// The limit on locked rows across all transactions. Each uses about a third of a KiB of heap.
    private static final long MAX_LOCKED_ROWS = Runtime.getRuntime().maxMemory() >> 10;

    /// The limit on the total length of all locked row names: 128 characters per row on average.
    private static final long MAX_LOCKED_CHARS = MAX_LOCKED_ROWS << 7;

    /// Slots are shared with queues. This namespace keeps database names apart from queue names.
    private static final String NAMESPACE = "row-locks";

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final TransactionService transactions;
    private final Supplier<SlotMap> slots;
    private final ReplicatedService<RowLockMachine, LockOutcome> service =
            ReplicatedService.builder(
                            MachineId.ROW_LOCKS, GroupInfo::isData, _ -> new RowLockMachine())
                    .replies(ReplyCodecs.LOCK)
                    .query(TransactionQueries.IS_LOCKABLE)
                    .build();

    RowLockService(TransactionService transactions, Supplier<SlotMap> slots) {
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
                new EncodedCommand(
                        RowLockCommand.LEVEL,
                        RowLockCommand.encode(command),
                        command instanceof Release),
                result -> done.accept(result.orElse(Unavailable::new, Unavailable::new)));
    }

    void acquire(String database, String gid, List<String> rows, Consumer<LockOutcome> done) {
        long chars =
                service.locals().stream().mapToLong(each -> each.machine().nameChars()).sum()
                        + rows.stream().mapToLong(String::length).sum();
        if (chars > MAX_LOCKED_CHARS) {
            done.accept(
                    new Unavailable(
                            "Cannot lock more rows: their keys would total %d characters, but the limit for this heap size is %d"
                                    .formatted(chars, MAX_LOCKED_CHARS)));
        } else if (lockedRowCount() + rows.size() > MAX_LOCKED_ROWS) {
            done.accept(
                    new Unavailable(
                            "Cannot lock %d more rows: %d are already locked, and the limit for this heap size is %d"
                                    .formatted(rows.size(), lockedRowCount(), MAX_LOCKED_ROWS)));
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

    void release(String database, String gid, List<String> rows) {
        if (rows.isEmpty()) {
            submit(new Release(database, gid, rows), _ -> {});
        } else {
            releaseFrom(0, new Release(database, gid, rows), () -> {});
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
        service.read(
                groupOf(database),
                TransactionQueries.IS_LOCKABLE,
                new TransactionQueries.LockCheck(database, gid, rows),
                result -> done.accept(result.orElse(false)));
    }

    long lockedRowCount() {
        return service.locals().stream().mapToLong(each -> each.machine().all().size()).sum();
    }
}
