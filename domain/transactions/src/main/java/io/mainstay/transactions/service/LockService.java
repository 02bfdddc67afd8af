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
import io.mainstay.transactions.api.RowLocks;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Granted;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Unavailable;
import io.mainstay.transactions.api.Status;
import io.mainstay.transactions.api.Transactions;
import io.mainstay.transactions.lock.command.LockCommand;
import io.mainstay.transactions.lock.command.LockCommand.Acquire;
import io.mainstay.transactions.lock.command.LockCommand.Release;
import io.mainstay.transactions.lock.state.LockMachine;
import io.mainstay.transactions.lock.state.LockMachine.Row;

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

/// [RowLocks] over the machines in the groups of the kind `QUEUES`.
final class LockService implements RowLocks {

    private static final long MAX_PENDING_BYTES = 16L << 20;

    /// The most that the row names of one command take, unless it has only one row.
    private static final int MAX_COMMAND_BYTES = 512 << 10;

    /// Rows that all transactions may hold. Each takes about a third of a KiB of heap.
    private static final long MAX_HELD_ROWS = Runtime.getRuntime().maxMemory() >> 10;

    /// Of the names of all held rows: 128 characters for each row.
    private static final long MAX_HELD_CHARS = MAX_HELD_ROWS << 7;

    /// Slots are shared with queues; this keeps databases from being the names of some.
    private static final String NAMESPACE = "row-locks";

    private static final FailureReplyFactory<LockOutcome> UNANSWERED =
            new FailureReplyFactory<>() {
                @Override
                public LockOutcome rejected(ProposalOutcome.Rejected refused) {
                    return new Unavailable(refused.message());
                }

                @Override
                public LockOutcome unknown(String message) {
                    return new Unavailable(message);
                }
            };

    private final Transactions transactions;
    private final Supplier<SlotMap> slots;
    private final Map<Integer, LockMachine> machines = new ConcurrentSkipListMap<>();
    private final Map<Integer, CommandBatcher<LockOutcome>> ways = new ConcurrentSkipListMap<>();
    private final Map<Integer, RaftGroup> groups = new ConcurrentSkipListMap<>();

    /// Owners that needed their rows no more at the last look.
    private volatile Set<String> idle = Set.of();

    /// A look is under way.
    private final AtomicBoolean looking = new AtomicBoolean();

    LockService(Transactions transactions, Supplier<SlotMap> slots) {
        this.transactions = transactions;
        this.slots = slots;
    }

    LockMachine machineFor(GroupInfo group) {
        return machines.computeIfAbsent(group.id(), _ -> new LockMachine());
    }

    void start(RaftGroups hosted) {
        for (RaftGroup group : hosted.hosted(GroupKind.QUEUES)) {
            groups.put(group.id(), group);
            ways.put(
                    group.id(),
                    new CommandBatcher<>(
                            group, MachineId.ROW_LOCKS, MAX_PENDING_BYTES, UNANSWERED));
        }
    }

    private int groupOf(String database) {
        return slots.get().groupOf(NAMESPACE, database);
    }

    private void submit(LockCommand command, Consumer<LockOutcome> done) {
        CommandBatcher<LockOutcome> way = ways.get(groupOf(command.database()));
        if (way == null) {
            done.accept(new Unavailable("row locks are not served yet"));
        } else {
            way.submit(
                    LockCommand.LEVEL,
                    LockCommand.encode(command),
                    command instanceof Release,
                    done);
        }
    }

    @Override
    public void acquire(
            String database, String gid, List<String> rows, Consumer<LockOutcome> done) {
        long chars =
                machines.values().stream().mapToLong(LockMachine::nameChars).sum()
                        + rows.stream().mapToLong(String::length).sum();
        if (chars > MAX_HELD_CHARS) {
            done.accept(
                    new Unavailable(
                            "cannot lock more rows: their keys would have %d characters in all, and this heap allows %d"
                                    .formatted(chars, MAX_HELD_CHARS)));
        } else if (held() + rows.size() > MAX_HELD_ROWS) {
            done.accept(
                    new Unavailable(
                            "cannot lock %d more rows: %d are locked, and this heap allows %d"
                                    .formatted(rows.size(), held(), MAX_HELD_ROWS)));
        } else {
            acquireFrom(0, new Acquire(database, gid, rows), new ArrayList<>(), done);
        }
    }

    /// Acquires the rows from index `from` on, one command after the other. If a command fails, the
    /// rows in `fresh` are released before the caller is notified, so that its retry comes later.
    private void acquireFrom(
            int from, Acquire all, List<String> fresh, Consumer<LockOutcome> done) {
        int end = endOfCommand(all.rows(), from);
        submit(
                new Acquire(all.database(), all.gid(), all.rows().subList(from, end)),
                outcome -> {
                    if (!(outcome instanceof Granted granted)) {
                        releaseFrom(
                                0,
                                new Release(all.database(), all.gid(), fresh),
                                () -> done.accept(outcome));
                        return;
                    }
                    fresh.addAll(granted.fresh());
                    if (end == all.rows().size()) {
                        done.accept(new Granted(fresh));
                    } else {
                        acquireFrom(end, all, fresh, done);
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
    public void isFree(String database, String gid, List<String> rows, Consumer<Boolean> done) {
        int id = groupOf(database);
        LockMachine machine = machines.get(id);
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
    public long held() {
        return machines.values().stream().mapToLong(machine -> machine.all().size()).sum();
    }

    /// Frees rows whose transaction is committed, has ended or is gone: those of databases whose raft group is led here. Twice it must have been so: rows are taken before a branch
    /// is known.
    ///
    /// Transactions lie in other groups, too, which other nodes may lead: first this one hears what was decided there.
    void tidy() {
        List<LockMachine> led =
                machines.entrySet().stream()
                        .filter(each -> leads(each.getKey()) && !each.getValue().all().isEmpty())
                        .map(Map.Entry::getValue)
                        .toList();
        if (led.isEmpty()) {
            idle = Set.of();
        } else if (!looking.getAndSet(true)) {
            AtomicInteger left = new AtomicInteger(groups.size());
            AtomicBoolean known = new AtomicBoolean(true);
            for (RaftGroup group : groups.values()) {
                Runnable ready =
                        () -> {
                            if (left.decrementAndGet() == 0) {
                                idle = known.get() ? free(led) : Set.of();
                                looking.set(false);
                            }
                        };
                group.awaitReadable(
                        ready,
                        failed -> {
                            known.set(false);
                            ready.run();
                        });
            }
        }
    }

    private boolean leads(int id) {
        RaftGroup group = groups.get(id);
        return group != null && group.status().role() == RaftGroup.Role.LEADER;
    }

    /// @return owners that need their rows no more
    private Set<String> free(List<LockMachine> led) {
        Set<String> now = new HashSet<>();
        for (LockMachine machine : led) {
            Set<String> freed = new HashSet<>();
            for (Map.Entry<Row, String> each : machine.all().entrySet()) {
                String gid = each.getValue();
                String database = each.getKey().database();
                if (!needsRows(gid)) {
                    now.add(gid);
                    if (idle.contains(gid) && freed.add(database + " " + gid)) {
                        release(database, gid, List.of());
                    }
                }
            }
        }
        return now;
    }

    private boolean needsRows(String gid) {
        Optional<GlobalTransaction> found = transactions.find(gid);
        return found.isPresent()
                && (found.get().status() == Status.PREPARED
                        || found.get().status() == Status.ABORTING
                        // A saga that is being resumed may still be compensated.
                        || (found.get().hasEngine() && !found.get().hasEnded()));
    }
}
