package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.Range;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import java.util.List;

/// `/api/v1/coordination/barriers`: barriers, at which clients with coordination (ZooKeeper)
/// sessions wait until a given number of them have entered. A barrier is stored as a lock whose
/// name starts with `barrier:`.
final class BarrierCalls {

    private static final int MAX_MEMBERS = 10_000;
    private static final String BARRIER_PREFIX = "barrier:";

    List<AdminRoute> routes(CoordinationRouteFactory factory) {
        return List.of(
                factory.writeRoute(
                        HttpMethod.PUT,
                        "barriers/{barrier}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(GrantedJson.class),
                        this::enterBarrier),
                factory.writeRoute(
                        HttpMethod.DELETE,
                        "barriers/{barrier}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(ReleasedJson.class),
                        (request, coordination) ->
                                PrefixedLocks.release(
                                        request, coordination, BARRIER_PREFIX, "holder")));
    }

    private record BarrierBody(
            String session,
            @Default(text = "-") String holder,
            @Range(min = 1, max = MAX_MEMBERS) @Default(number = 1) int size,
            @Range(min = 0, max = PrefixedLocks.MAX_WAIT_MS) @Default(number = 0) int waitMs) {}

    /// Responds once `size` participants have entered the barrier.
    private void enterBarrier(AdminRequest request, Coordination coordination) {
        request.readBody(
                PrefixedLocks.BODY_BYTES,
                BarrierBody.class,
                body ->
                        PrefixedLocks.acquire(
                                request,
                                coordination,
                                body.session(),
                                new PrefixedLocks.LockSpec(
                                        BARRIER_PREFIX,
                                        body.holder(),
                                        LockRequest.BARRIER,
                                        body.size(),
                                        ""),
                                body.waitMs()));
    }
}
