package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.LockView;

import java.util.List;

/// The holders and waiters of a lock.
///
/// @param of total number of permits
/// @param changed the token of the last change, for `changedAfter`
record LockJson(
        String name,
        int of,
        List<LockHolderJson> held,
        List<LockHolderJson> waiting,
        long changed) {

    static LockJson of(LockView lock) {

        return new LockJson(
                lock.name(),
                lock.totalPermits(),
                lock.held().stream().map(LockHolderJson::of).toList(),
                lock.waiting().stream().map(LockHolderJson::of).toList(),
                lock.lastChangeToken());
    }
}
