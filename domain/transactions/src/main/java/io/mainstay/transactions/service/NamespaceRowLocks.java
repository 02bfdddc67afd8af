package io.mainstay.transactions.service;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.QualifiedName;
import io.mainstay.transactions.api.RowLocks;
import io.mainstay.transactions.api.RowLocks.LockOutcome;

import java.util.List;
import java.util.function.Consumer;

/// Implements [RowLocks] for one namespace, by qualifying the names of databases and owners.
record NamespaceRowLocks(RowLockService service, String namespace) implements RowLocks {

    @Override
    public RowLocks in(String other) {
        return new NamespaceRowLocks(service, other);
    }

    private static boolean isReserved(String database, String gid) {
        return QualifiedName.isReserved(database) || QualifiedName.isReserved(gid);
    }

    private String stored(String name) {
        return QualifiedName.of(namespace, name);
    }

    @Override
    public void acquire(
            String database, String gid, List<String> rows, Consumer<LockOutcome> done) {
        if (isReserved(database, gid)) {
            done.accept(
                    new LockOutcome.Unavailable("A resource id or xid must not start with U+0001"));
        } else if (namespace.equals(NamespaceName.DEFAULT)) {
            service.acquire(database, gid, rows, done);
        } else {
            service.acquire(
                    stored(database), stored(gid), rows, outcome -> done.accept(toClient(outcome)));
        }
    }

    private static LockOutcome toClient(LockOutcome outcome) {
        return outcome instanceof LockOutcome.Locked(String row, String owner)
                ? new LockOutcome.Locked(row, QualifiedName.nameOf(owner))
                : outcome;
    }

    @Override
    public void release(String database, String gid, List<String> rows, Runnable done) {
        if (isReserved(database, gid)) {
            done.run();
        } else {
            service.release(stored(database), stored(gid), rows, done);
        }
    }

    @Override
    public void checkLockable(
            String database, String gid, List<String> rows, Consumer<Boolean> done) {
        if (isReserved(database, gid)) {
            done.accept(false);
        } else {
            service.checkLockable(stored(database), stored(gid), rows, done);
        }
    }
}
