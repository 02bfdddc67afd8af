package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;

/// Acquires and releases the locks that implement barriers (points at which clients wait for each
/// other) and group membership in the admin API. A lock's name is a prefix followed by the
/// request's path parameter.
final class PrefixedLocks {

    static final int BODY_BYTES = 64 << 10;
    static final int MAX_WAIT_MS = 30_000;

    private PrefixedLocks() {}

    record LockSpec(String prefix, String holder, int permits, int totalPermits, String data) {}

    static void acquire(
            AdminRequest request,
            Coordination coordination,
            String session,
            LockSpec spec,
            int waitMs) {
        CoordinationSessionKey.authenticate(
                request,
                coordination,
                session,
                key ->
                        coordination
                                .locks()
                                .acquire(
                                        new LockRequest(
                                                key.session(),
                                                spec.prefix + request.pathParam(0),
                                                spec.holder,
                                                spec.permits,
                                                spec.totalPermits,
                                                spec.data),
                                        waitMs,
                                        request.onLoop(
                                                outcome ->
                                                        LockAndCounterCalls.respond(
                                                                request, coordination, outcome))));
    }

    /// @param holderParameter the query parameter that names the holder
    static void release(
            AdminRequest request, Coordination coordination, String prefix, String holderParameter)
            throws BadRequestException {
        String holder = request.query(holderParameter, "-");
        CoordinationSessionKey.authenticate(
                request,
                coordination,
                request.query("session", ""),
                key ->
                        coordination
                                .locks()
                                .release(
                                        key.session(),
                                        prefix + request.pathParam(0),
                                        holder,
                                        request.onLoop(
                                                outcome ->
                                                        LockAndCounterCalls.respond(
                                                                request, coordination, outcome))));
    }
}
