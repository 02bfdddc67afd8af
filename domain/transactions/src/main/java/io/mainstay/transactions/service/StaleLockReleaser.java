package io.mainstay.transactions.service;

import io.mainstay.common.Result;
import io.mainstay.transactions.lock.state.RowLockMachine;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Releases the row locks of transactions that are committed, have ended or no longer exist, for one
/// raft group during one term as its leader.
///
/// An owner must be stale in two consecutive checks, because rows are locked before their branch is
/// registered. Its transaction may be stored in any raft group, on any node. Nothing is released
/// unless all of them respond. Thread-safe.
final class StaleLockReleaser {

    private final RowLockMachine machine;
    private final BiConsumer<List<String>, Consumer<Result<Set<String>>>> findNeedingLocks;
    private final RowLockService locks;

    /// Owners that no longer needed their locks at the previous check.
    private volatile Set<String> staleOwners = Set.of();

    private final AtomicBoolean isChecking = new AtomicBoolean();

    /// @param findNeedingLocks selects the gids whose transactions may still roll back
    StaleLockReleaser(
            RowLockMachine machine,
            BiConsumer<List<String>, Consumer<Result<Set<String>>>> findNeedingLocks,
            RowLockService locks) {
        this.machine = machine;
        this.findNeedingLocks = findNeedingLocks;
        this.locks = locks;
    }

    /// Starts a check, unless one is in progress.
    void check() {
        if (!isChecking.getAndSet(true)) {
            checkFrom(0, List.copyOf(new TreeSet<>(machine.all().values())), new HashSet<>());
        }
    }

    private void checkFrom(int from, List<String> owners, Set<String> stale) {
        if (from == owners.size()) {
            release(stale);
            finish(stale);
            return;
        }
        List<String> part =
                owners.subList(from, Math.min(owners.size(), from + TransactionQueries.MAX_GIDS));
        findNeedingLocks.accept(
                part,
                result -> {
                    if (result instanceof Result.Applied<Set<String>>(Set<String> needing)) {
                        part.stream().filter(gid -> !needing.contains(gid)).forEach(stale::add);
                        checkFrom(from + part.size(), owners, stale);
                    } else {
                        finish(Set.of());
                    }
                });
    }

    private void release(Set<String> stale) {
        Set<String> before = staleOwners;
        if (Collections.disjoint(before, stale)) {
            return;
        }
        Set<List<String>> released = new HashSet<>();
        machine.all()
                .forEach(
                        (row, gid) -> {
                            if (stale.contains(gid)
                                    && before.contains(gid)
                                    && released.add(List.of(row.database(), gid))) {
                                locks.release(row.database(), gid, List.of(), () -> {});
                            }
                        });
    }

    private void finish(Set<String> stale) {
        staleOwners = stale;
        isChecking.set(false);
    }
}
