package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.LockView;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// `/api/v1/coordination/groups`: lets clients with coordination (ZooKeeper) sessions join and
/// leave named groups, and list their members. A group is stored as a lock whose name starts with
/// `group:`.
final class GroupMembershipCalls {

    private static final String GROUP_PREFIX = "group:";

    List<AdminRoute> routes(CoordinationRouteFactory factory) {
        return List.of(
                factory.route(
                        HttpMethod.GET, "groups/{group}", AdminPermission.LOCK, this::listMembers),
                factory.route(
                        HttpMethod.PUT, "groups/{group}", AdminPermission.LOCK, this::joinGroup),
                factory.route(
                        HttpMethod.DELETE,
                        "groups/{group}",
                        AdminPermission.LOCK,
                        (request, coordination) ->
                                PrefixedLocks.release(
                                        request, coordination, GROUP_PREFIX, "member")));
    }

    private void joinGroup(AdminRequest request, Coordination coordination) {
        request.readBody(
                PrefixedLocks.BODY_BYTES,
                body -> {
                    String session = body.requiredString("session");
                    String member = body.string("member", "-");
                    String data = body.string("data", "");
                    body.rejectUnknownFields();
                    PrefixedLocks.acquire(
                            request,
                            coordination,
                            session,
                            new PrefixedLocks.LockSpec(
                                    GROUP_PREFIX, member, 1, LockRequest.ALL, data),
                            0);
                });
    }

    /// Lists the members. With `changedAfter`, waits until a member has joined or left since that
    /// token.
    private void listMembers(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        long after = LockAndCounterCalls.queryLong(request, "changedAfter", -1);
        int waitMs = request.query("waitMs", PrefixedLocks.MAX_WAIT_MS, PrefixedLocks.MAX_WAIT_MS);
        Consumer<@Nullable LockView> response =
                request.onLoop(
                        group -> request.respond(200, groupJson(request.pathParam(0), group)));
        coordination
                .locks()
                .await(
                        GROUP_PREFIX + request.pathParam(0),
                        group -> LockAndCounterCalls.hasChangedAfter(group, after),
                        waitMs,
                        response);
    }

    private static Map<String, Object> groupJson(String name, @Nullable LockView group) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("changed", group == null ? 0 : group.lastChangeToken());
        fields.put(
                "members",
                group == null
                        ? List.of()
                        : group.held().stream().map(GroupMembershipCalls::memberJson).toList());
        return fields;
    }

    private static Map<String, Object> memberJson(LockView.Holder holding) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("member", holding.holder());
        fields.put("session", "0x" + Long.toHexString(holding.session()));
        fields.put("token", holding.token());
        fields.put("data", holding.data());
        return fields;
    }
}
