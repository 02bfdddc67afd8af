package io.mainstay.head.http;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.LockView;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// `/api/v1/coordination/barriers` and `groups`: barriers and group membership for coordination
/// sessions. Both are implemented as locks whose names start with `barrier:` and `group:`.
final class BarrierCalls {

    private static final int BODY_BYTES = 64 << 10;
    private static final int MAX_WAIT_MS = 30_000;
    private static final int MAX_MEMBERS = 10_000;
    private static final String BARRIER_PREFIX = "barrier:";
    private static final String GROUP_PREFIX = "group:";

    List<AdminRoute> routes(CoordinationRouteFactory factory) {
        return List.of(
                factory.route(
                        HttpMethod.PUT,
                        "barriers/{barrier}",
                        AdminPermission.LOCK,
                        this::enterBarrier),
                factory.route(
                        HttpMethod.DELETE,
                        "barriers/{barrier}",
                        AdminPermission.LOCK,
                        (request, coordination) -> leave(request, coordination, BARRIER_PREFIX)),
                factory.route(
                        HttpMethod.GET, "groups/{group}", AdminPermission.LOCK, this::listMembers),
                factory.route(
                        HttpMethod.PUT, "groups/{group}", AdminPermission.LOCK, this::joinGroup),
                factory.route(
                        HttpMethod.DELETE,
                        "groups/{group}",
                        AdminPermission.LOCK,
                        (request, coordination) -> leave(request, coordination, GROUP_PREFIX)));
    }

    /// Responds once `size` participants have entered the barrier.
    private void enterBarrier(AdminRequest request, Coordination coordination) {
        request.readBody(
                BODY_BYTES,
                body -> {
                    String session = body.requiredString("session");
                    String holder = body.string("holder", "-");
                    int size = body.intValue("size", 1, MAX_MEMBERS, 1);
                    int waitMs = body.intValue("waitMs", 0, MAX_WAIT_MS, 0);
                    body.rejectUnknownFields();
                    acquire(
                            request,
                            coordination,
                            session,
                            new LockSpec(BARRIER_PREFIX, holder, LockRequest.BARRIER, size, ""),
                            waitMs);
                });
    }

    private void joinGroup(AdminRequest request, Coordination coordination) {
        request.readBody(
                BODY_BYTES,
                body -> {
                    String session = body.requiredString("session");
                    String member = body.string("member", "-");
                    String data = body.string("data", "");
                    body.rejectUnknownFields();
                    acquire(
                            request,
                            coordination,
                            session,
                            new LockSpec(GROUP_PREFIX, member, 1, LockRequest.ALL, data),
                            0);
                });
    }

    private record LockSpec(
            String prefix, String holder, int permits, int totalPermits, String data) {}

    private static void acquire(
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
                                                                request, outcome))));
    }

    private static void leave(AdminRequest request, Coordination coordination, String prefix)
            throws BadRequestException {
        String holder = request.query(prefix.equals(GROUP_PREFIX) ? "member" : "holder", "-");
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
                                                                request, outcome))));
    }

    /// Lists the members. With `changedAfter`, waits until a member has joined or left since that
    /// token.
    private void listMembers(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        long after = LockAndCounterCalls.queryLong(request, "changedAfter", -1);
        int waitMs = request.query("waitMs", MAX_WAIT_MS, MAX_WAIT_MS);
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
                        : group.held().stream().map(BarrierCalls::memberJson).toList());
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
