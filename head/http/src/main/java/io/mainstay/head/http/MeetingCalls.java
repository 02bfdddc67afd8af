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

/// `/api/v1/coordination/barriers` and `groups`: places where sessions meet, and who is there. Both are locks of a kind, whose names begin with `barrier:` and `group:`.
final class MeetingCalls {

    private static final int BODY_BYTES = 64 << 10;
    private static final int MOST_WAIT_MS = 30_000;
    private static final int MOST_MEMBERS = 10_000;
    private static final String BARRIER = "barrier:";
    private static final String GROUP = "group:";

    List<Route> routes(CoordinationDoor door) {
        return List.of(
                door.route(HttpMethod.PUT, "barriers/{barrier}", Right.LOCK, this::meet),
                door.route(
                        HttpMethod.DELETE,
                        "barriers/{barrier}",
                        Right.LOCK,
                        (request, coordination) -> leave(request, coordination, BARRIER)),
                door.route(HttpMethod.GET, "groups/{group}", Right.LOCK, this::members),
                door.route(HttpMethod.PUT, "groups/{group}", Right.LOCK, this::join),
                door.route(
                        HttpMethod.DELETE,
                        "groups/{group}",
                        Right.LOCK,
                        (request, coordination) -> leave(request, coordination, GROUP)));
    }

    /// Answers when as many have come as are wanted.
    private void meet(AdminRequest request, Coordination coordination) {
        request.body(
                BODY_BYTES,
                body -> {
                    String session = body.neededText("session");
                    String holder = body.text("holder", "-");
                    int size = body.number("size", 1, MOST_MEMBERS, 1);
                    int waitMs = body.number("waitMs", 0, MOST_WAIT_MS, 0);
                    body.noOthers();
                    take(
                            request,
                            coordination,
                            session,
                            new Wish(BARRIER, holder, LockRequest.BARRIER, size, ""),
                            waitMs);
                });
    }

    private void join(AdminRequest request, Coordination coordination) {
        request.body(
                BODY_BYTES,
                body -> {
                    String session = body.neededText("session");
                    String member = body.text("member", "-");
                    String data = body.text("data", "");
                    body.noOthers();
                    take(
                            request,
                            coordination,
                            session,
                            new Wish(GROUP, member, 1, LockRequest.ALL, data),
                            0);
                });
    }

    private record Wish(String kind, String holder, int permits, int of, String data) {}

    private static void take(
            AdminRequest request,
            Coordination coordination,
            String session,
            Wish wish,
            int waitMs) {
        SessionKey.with(
                request,
                coordination,
                session,
                key ->
                        coordination
                                .locks()
                                .acquire(
                                        new LockRequest(
                                                key.session(),
                                                wish.kind + request.name(0),
                                                wish.holder,
                                                wish.permits,
                                                wish.of,
                                                wish.data),
                                        waitMs,
                                        request.onLoop(
                                                outcome -> LockCalls.answer(request, outcome))));
    }

    private static void leave(AdminRequest request, Coordination coordination, String kind)
            throws BadRequestException {
        String holder = request.query(kind.equals(GROUP) ? "member" : "holder", "-");
        SessionKey.with(
                request,
                coordination,
                request.query("session", ""),
                key ->
                        coordination
                                .locks()
                                .release(
                                        key.session(),
                                        kind + request.name(0),
                                        holder,
                                        request.onLoop(
                                                outcome -> LockCalls.answer(request, outcome))));
    }

    /// With `changedAfter` it answers when somebody has come or gone since.
    private void members(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        long after = LockCalls.longNumber(request, "changedAfter", -1);
        int waitMs = request.query("waitMs", MOST_WAIT_MS, MOST_WAIT_MS);
        Consumer<@Nullable LockView> answer =
                request.onLoop(group -> request.answer(200, fields(request.name(0), group)));
        coordination
                .locks()
                .await(
                        GROUP + request.name(0),
                        group -> LockCalls.changedAfter(group, after),
                        waitMs,
                        answer);
    }

    private static Map<String, Object> fields(String name, @Nullable LockView group) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("changed", group == null ? 0 : group.lastChangeToken());
        fields.put(
                "members",
                group == null
                        ? List.of()
                        : group.held().stream().map(MeetingCalls::member).toList());
        return fields;
    }

    private static Map<String, Object> member(LockView.Holder one) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("member", one.holder());
        fields.put("session", "0x" + Long.toHexString(one.session()));
        fields.put("token", one.token());
        fields.put("data", one.data());
        return fields;
    }
}
