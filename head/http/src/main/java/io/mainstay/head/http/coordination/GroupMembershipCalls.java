package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.LockView;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// `/api/v1/coordination/groups`: lets clients with coordination (ZooKeeper) sessions join and
/// leave named groups, and list their members. A group is stored as a lock whose name starts with
/// `group:`.
final class GroupMembershipCalls {

    private static final String GROUP_PREFIX = "group:";

    List<AdminRoute> routes(CoordinationRouteFactory factory) {
        return List.of(
                factory.route(
                        HttpMethod.GET,
                        "groups/{group}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(MembershipGroupJson.class),
                        this::listMembers),
                factory.writeRoute(
                        HttpMethod.PUT,
                        "groups/{group}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(GrantedJson.class),
                        this::joinGroup),
                factory.writeRoute(
                        HttpMethod.DELETE,
                        "groups/{group}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(ReleasedJson.class),
                        (request, coordination) ->
                                PrefixedLocks.release(
                                        request, coordination, GROUP_PREFIX, "member")));
    }

    private record MemberBody(
            String session, @Default(text = "-") String member, @Default(text = "") String data) {}

    private void joinGroup(AdminRequest request, Coordination coordination) {
        request.readBody(
                PrefixedLocks.BODY_BYTES,
                MemberBody.class,
                body ->
                        PrefixedLocks.acquire(
                                request,
                                coordination,
                                body.session(),
                                new PrefixedLocks.LockSpec(
                                        GROUP_PREFIX,
                                        body.member(),
                                        1,
                                        LockRequest.ALL,
                                        body.data()),
                                0));
    }

    /// Lists the members. With `changedAfter`, waits until a member has joined or left since that
    /// token.
    private void listMembers(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        long after = LockAndCounterCalls.queryLong(request, "changedAfter", -1);
        int waitMs = request.query("waitMs", PrefixedLocks.MAX_WAIT_MS, PrefixedLocks.MAX_WAIT_MS);
        Consumer<@Nullable LockView> response =
                request.onLoop(
                        group ->
                                request.respond(
                                        200, MembershipGroupJson.of(request.pathParam(0), group)));
        coordination
                .locks()
                .await(
                        GROUP_PREFIX + request.pathParam(0),
                        group -> LockAndCounterCalls.hasChangedAfter(group, after),
                        waitMs,
                        response);
    }
}
