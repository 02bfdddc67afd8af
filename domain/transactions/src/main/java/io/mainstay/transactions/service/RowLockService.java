package io.mainstay.transactions.service;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.RowLocks;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Granted;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Unavailable;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.lock.command.RowLockCommand;
import io.mainstay.transactions.lock.command.RowLockCommand.Acquire;
import io.mainstay.transactions.lock.command.RowLockCommand.Release;
import io.mainstay.transactions.lock.state.RowLockMachine;
import io.mainstay.transactions.lock.state.RowLockMachine.Row;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Implements [RowLocks] on top of the [RowLockMachine] in each data raft group.
final class RowLockService implements RowLocks {

    private static final long MAX_PENDING_BYTES = 16L << 20;

    /// The maximum size of the row names in one command, unless it has only one row.
    private static final int MAX_COMMAND_BYTES = 512 << 10;

    /// The limit on locked rows across all transactions. Each uses about a third of a KiB of heap.
    private static final long MAX_LOCKED_ROWS = Runtime.getRuntime().maxMemory() >> 10;

    /// The limit on the total length of all locked row names: 128 characters per row on average.
    private static final long MAX_LOCKED_CHARS = MAX_LOCKED_ROWS << 7;

    /// Slots are shared with queues. This namespace keeps database names apart from queue names.
    private static final String NAMESPACE = "row-locks";

    private static final FailureReplyFactory<LockOutcome> UNANSWERED =
            new FailureReplyFactory<>() {
                @Override
                public LockOutcome rejected(ProposalOutcome.Rejected rejected) {
                    return new Unavailable(rejected.message());
                }

                @Override
                public LockOutcome unknown(String message) {
                    return new Unavailable(message);
                }
            };

    private final GlobalTransactionCoordinator transactions;
    private final Supplier<SlotMap> slots;
    private final Map<Integer, RowLockMachine> machines = new ConcurrentSkipListMap<>();
    private final Map<Integer, CommandBatcher<LockOutcome>> batchers =
            new ConcurrentSkipListMap<>();
    private final Map<Integer, RaftGroup> groups = new ConcurrentSkipListMap<>();

    /// Owners that no longer needed their locks at the previous check.
    private volatile Set<String> staleOwners = Set.of();

    /// Set while a check for stale locks is running.
    private final AtomicBoolean isChecking = new AtomicBoolean();

    RowLockService(GlobalTransactionCoordinator transactions, Supplier<SlotMap> slots) {
        this.transactions = transactions;
        this.slots = slots;
    }

    RowLockMachine machineFor(GroupInfo group) {
        return machines.computeIfAbsent(group.id(), _ -> new RowLockMachine());
    }

    void start(RaftGroups hosted) {
        for (RaftGroup group : hosted.hosted(GroupKind.DATA)) {
            groups.put(group.id(), group);
            batchers.put(
                    group.id(),
                    new CommandBatcher<>(
                            group, MachineId.ROW_LOCKS, MAX_PENDING_BYTES, UNANSWERED));
        }
    }

    private int groupOf(String database) {
        return slots.get().groupOf(NAMESPACE, database);
    }

    private void submit(RowLockCommand command, Consumer<LockOutcome> done) {
        CommandBatcher<LockOutcome> batcher = batchers.get(groupOf(command.database()));
        if (batcher == null) {
            done.accept(new Unavailable("Row locks are not available yet; retry later"));
        } else {
            batcher.submit(
                    RowLockCommand.LEVEL,
                    RowLockCommand.encode(command),
                    command instanceof Release,
                    done);
        }
    }

    @Override
    public void acquire(
            String database, String gid, List<String> rows, Consumer<LockOutcome> done) {
        long chars =
                machines.values().stream().mapToLong(RowLockMachine::nameChars).sum()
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

    @Override
    public void release(String database, String gid, List<String> rows) {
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

    @Override
    public void checkLockable(
            String database, String gid, List<String> rows, Consumer<Boolean> done) {
        int id = groupOf(database);
        RowLockMachine machine = machines.get(id);
        RaftGroup group = groups.get(id);
        if (machine == null || group == null) {
            done.accept(false);
            return;
        }
        group.awaitReadable(
                () ->
                        done.accept(
                                rows.stream()
                                        .map(row -> machine.owner(database, row))
                                        .allMatch(owner -> owner == null || owner.equals(gid))),
                failed -> done.accept(false));
    }

    @Override
    public long lockedRowCount() {
        return machines.values().stream().mapToLong(machine -> machine.all().size()).sum();
    }

    /// Releases the locks of transactions that are committed, have ended or no longer exist, in the
    /// raft groups that this node leads. An owner must be stale in two consecutive checks, because
    /// rows are locked before their branch is registered.
    ///
    /// The transactions may be stored in groups that other nodes lead, so this node first waits
    /// until every group is readable.
    void releaseStaleLocks() {
        List<RowLockMachine> led =
                machines.entrySet().stream()
                        .filter(
                                each ->
                                        isLeaderOf(each.getKey())
                                                && !each.getValue().all().isEmpty())
                        .map(Map.Entry::getValue)
                        .toList();
        if (led.isEmpty()) {
            staleOwners = Set.of();
        } else if (!isChecking.getAndSet(true)) {
            AtomicInteger remaining = new AtomicInteger(groups.size());
            AtomicBoolean allReadable = new AtomicBoolean(true);
            for (RaftGroup group : groups.values()) {
                Runnable ready =
                        () -> {
                            if (remaining.decrementAndGet() == 0) {
                                staleOwners = allReadable.get() ? releaseUnneeded(led) : Set.of();
                                isChecking.set(false);
                            }
                        };
                group.awaitReadable(
                        ready,
                        failed -> {
                            allReadable.set(false);
                            ready.run();
                        });
            }
        }
    }

    private boolean isLeaderOf(int id) {
        RaftGroup group = groups.get(id);
        return group != null && group.status().role() == RaftGroup.Role.LEADER;
    }

    /// @return the owners that no longer need their locks
    private Set<String> releaseUnneeded(List<RowLockMachine> led) {
        Set<String> stale = new HashSet<>();
        for (RowLockMachine machine : led) {
            Set<String> released = new HashSet<>();
            for (Map.Entry<Row, String> each : machine.all().entrySet()) {
                String gid = each.getValue();
                String database = each.getKey().database();
                if (!needsLocks(gid)) {
                    stale.add(gid);
                    if (staleOwners.contains(gid) && released.add(database + " " + gid)) {
                        release(database, gid, List.of());
                    }
                }
            }
        }
        return stale;
    }

    private boolean needsLocks(String gid) {
        Optional<GlobalTransaction> found = transactions.find(gid);
        return found.isPresent()
                && (found.get().status() == TransactionStatus.PREPARED
                        || found.get().status() == TransactionStatus.ABORTING
                        // A saga that is being resumed may still be compensated.
                        || (found.get().hasEngine() && !found.get().hasEnded()));
    }
}
