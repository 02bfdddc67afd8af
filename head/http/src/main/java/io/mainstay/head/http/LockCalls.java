package io.mainstay.head.http;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.LockOutcome;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.LockView;
import io.mainstay.coordination.api.LockView.Holder;
import io.mainstay.coordination.api.SessionOutcome;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/// `/api/v1/coordination/sessions`, `locks` and `counters`. Who waits does so in the call, for half a minute at most, and then calls again.
final class LockCalls {

    private static final int BODY_BYTES = 64 << 10;
    private static final int MOST_WAIT_MS = 30_000;
    private static final int USUAL_SESSION_MS = 15_000;
    private static final int MOST_SESSION_MS = 3_600_000;
    private static final int MOST_ADDED = 1_000_000_000;
    private static final int UNBOUNDED = Integer.MIN_VALUE;

    List<Route> routes(CoordinationDoor door) {
        return List.of(
                door.route(HttpMethod.POST, "sessions", Right.LOCK, this::begin),
                door.route(HttpMethod.PUT, "sessions/{session}", Right.LOCK, this::beat),
                door.route(HttpMethod.DELETE, "sessions/{session}", Right.LOCK, this::end),
                door.route(HttpMethod.GET, "locks", Right.READ, this::list),
                door.route(HttpMethod.GET, "locks/{lock}", Right.LOCK, this::show),
                door.route(HttpMethod.PUT, "locks/{lock}", Right.LOCK, this::acquire),
                door.route(HttpMethod.DELETE, "locks/{lock}", Right.LOCK, this::release),
                door.route(HttpMethod.GET, "counters", Right.READ, this::counters),
                door.route(HttpMethod.GET, "counters/{counter}", Right.LOCK, this::counter),
                door.route(HttpMethod.POST, "counters/{counter}", Right.LOCK, this::add));
    }

    private void begin(AdminRequest request, Coordination coordination) {
        request.body(
                BODY_BYTES,
                body -> {
                    int timeoutMs = body.number("timeoutMs", 1, MOST_SESSION_MS, USUAL_SESSION_MS);
                    body.noOthers();
                    coordination.openSession(
                            timeoutMs, request.onLoop(outcome -> begun(request, outcome)));
                });
    }

    private static void begun(AdminRequest request, SessionOutcome outcome) {
        switch (outcome) {
            case SessionOutcome.Open open -> {
                Map<String, Object> fields = new LinkedHashMap<>();
                fields.put("session", SessionKey.of(open));
                fields.put("timeoutMs", open.timeoutMs());
                request.answer(201, fields);
            }
            case SessionOutcome.Expired _ -> request.error(503, "expired", "it has ended", "");
            case SessionOutcome.Unavailable(String why) ->
                    request.error(503, "UNAVAILABLE", why, "");
        }
    }

    private void beat(AdminRequest request, Coordination coordination) {
        SessionKey.with(
                request,
                coordination,
                request.name(0),
                key ->
                        coordination.heartbeat(
                                key.session(), request.onLoop(lives -> beaten(request, lives))));
    }

    private static void beaten(AdminRequest request, boolean lives) {
        if (lives) {
            request.answer(200, Map.of());
        } else {
            request.error(
                    503,
                    "UNAVAILABLE",
                    "this node cannot tell whether the session has ended",
                    "the same call again, at any node");
        }
    }

    private void end(AdminRequest request, Coordination coordination) {
        SessionKey.with(
                request,
                coordination,
                request.name(0),
                key ->
                        coordination.terminateSession(
                                key.session(),
                                request.onLoop(ended -> request.answer(200, Map.of()))));
    }

    private void list(AdminRequest request, Coordination coordination) {
        List<Map<String, Object>> items =
                coordination.locks().locks().stream()
                        .sorted(Comparator.comparing(LockView::name))
                        .map(LockCalls::fields)
                        .toList();
        request.answer(200, Map.of("items", items));
    }

    private static Map<String, Object> fields(LockView lock) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", lock.name());
        fields.put("of", lock.totalPermits());
        fields.put("held", lock.held().stream().map(LockCalls::fields).toList());
        fields.put("waiting", lock.waiting().stream().map(LockCalls::fields).toList());
        fields.put("changed", lock.lastChangeToken());
        return fields;
    }

    private static Map<String, Object> fields(Holder one) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("holder", one.holder());
        fields.put("session", "0x" + Long.toHexString(one.session()));
        fields.put("permits", one.permits());
        fields.put("token", one.token());
        fields.put("data", one.data());
        return fields;
    }

    /// With `changedAfter` it answers when the lock has changed since.
    private void show(AdminRequest request, Coordination coordination) throws BadRequestException {
        String name = request.name(0);
        long after = longNumber(request, "changedAfter", -1);
        int waitMs = request.query("waitMs", MOST_WAIT_MS, MOST_WAIT_MS);
        Consumer<@Nullable LockView> answer =
                request.onLoop(
                        lock ->
                                request.answer(
                                        200,
                                        fields(
                                                lock == null
                                                        ? new LockView(
                                                                name, 0, List.of(), List.of(), 0)
                                                        : lock)));
        coordination.locks().await(name, lock -> changedAfter(lock, after), waitMs, answer);
    }

    /// @param after token of the last change that is known; below 0: whatever there is
    static boolean changedAfter(@Nullable LockView lock, long after) {
        return after < 0 || (lock == null ? after > 0 : lock.lastChangeToken() > after);
    }

    static long longNumber(AdminRequest request, String name, long absent)
            throws BadRequestException {
        String text = request.query(name, Long.toString(absent));
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException none) {
            throw new BadRequestException(name, name + " is '" + text + "'", "a number");
        }
    }

    private void acquire(AdminRequest request, Coordination coordination) {
        request.body(
                BODY_BYTES,
                body -> {
                    String session = body.neededText("session");
                    String holder = body.text("holder", "-");
                    int of = body.number("of", 1, LockRequest.ALL, LockRequest.ALL);
                    int permits = body.number("permits", LockRequest.BARRIER, LockRequest.ALL, of);
                    String data = body.text("data", "");
                    int waitMs = body.number("waitMs", 0, MOST_WAIT_MS, 0);
                    body.noOthers();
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
                                                            request.name(0),
                                                            holder,
                                                            permits,
                                                            of,
                                                            data),
                                                    waitMs,
                                                    request.onLoop(
                                                            outcome -> answer(request, outcome))));
                });
    }

    private void release(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        String holder = request.query("holder", "-");
        SessionKey.with(
                request,
                coordination,
                request.query("session", ""),
                key ->
                        coordination
                                .locks()
                                .release(
                                        key.session(),
                                        request.name(0),
                                        holder,
                                        request.onLoop(outcome -> answer(request, outcome))));
    }

    static void answer(AdminRequest request, LockOutcome outcome) {
        switch (outcome) {
            case LockOutcome.Granted(long token) -> request.answer(200, Map.of("token", token));
            case LockOutcome.Released _ -> request.answer(200, Map.of("released", true));
            case LockOutcome.NotHeld _ -> request.answer(200, Map.of("released", false));
            case LockOutcome.Busy _ ->
                    request.error(
                            409, "busy", "others have the lock", "the same call again, to wait");
            case LockOutcome.Rejected(var reason) ->
                    request.error(status(reason), reason.name(), sentence(reason), "");
        }
    }

    private static int status(LockOutcome.Reason reason) {
        return switch (reason) {
            case SESSION_EXPIRED -> 404;
            case OTHER_SIZE -> 409;
            case BAD_REQUEST -> 400;
            case TOO_MANY, UNAVAILABLE, UNKNOWN -> 503;
        };
    }

    private static String sentence(LockOutcome.Reason reason) {
        return switch (reason) {
            case SESSION_EXPIRED -> "the session has ended";
            case OTHER_SIZE -> "others use this lock with another number of permits";
            case BAD_REQUEST ->
                    "a name has 1 to %d characters, data at most %d, and permits are 0 to 'of'"
                            .formatted(LockRequest.MAX_NAME_CHARS, LockRequest.MAX_DATA_CHARS);
            case TOO_MANY -> "there are too many locks, or too many wishes for this one";
            case UNAVAILABLE -> "the node cannot take changes now: nothing happened";
            case UNKNOWN -> "it may have happened: the same call again tells";
        };
    }

    private void counters(AdminRequest request, Coordination coordination) {
        List<Map<String, Object>> items = new ArrayList<>();
        new TreeMap<>(coordination.locks().counters())
                .forEach((name, value) -> items.add(counter(name, value)));
        request.answer(200, Map.of("items", items));
    }

    private static Map<String, Object> counter(String name, long value) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("value", value);
        return fields;
    }

    /// With `atMost` it answers when the counter is there, as a latch.
    private void counter(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        String name = request.name(0);
        long atMost = longNumber(request, "atMost", Long.MAX_VALUE);
        coordination
                .locks()
                .awaitCounter(
                        name,
                        value -> value <= atMost,
                        request.query("waitMs", MOST_WAIT_MS, MOST_WAIT_MS),
                        request.onLoop(value -> counted(request, name, value)));
    }

    private void add(AdminRequest request, Coordination coordination) {
        request.body(
                BODY_BYTES,
                body -> {
                    int more = body.number("add", -MOST_ADDED, MOST_ADDED, 1);
                    int least = body.number("least", -MOST_ADDED, MOST_ADDED, UNBOUNDED);
                    body.noOthers();
                    String name = request.name(0);
                    if (least == UNBOUNDED) {
                        coordination
                                .locks()
                                .addToCounter(
                                        name,
                                        more,
                                        request.onLoop(value -> counted(request, name, value)));
                    } else {
                        coordination
                                .locks()
                                .addToCounterWithFloor(
                                        name,
                                        more,
                                        least,
                                        request.onLoop(value -> taken(request, name, value)));
                    }
                });
    }

    private static void taken(AdminRequest request, String name, @Nullable OptionalLong value) {
        if (value != null && value.isEmpty()) {
            request.error(409, "too-little", "the counter would fall below 'least'", "");
        } else {
            counted(request, name, value == null ? null : value.getAsLong());
        }
    }

    private static void counted(AdminRequest request, String name, @Nullable Long value) {
        if (value == null) {
            request.error(503, "UNAVAILABLE", "the counter cannot be changed now", "");
        } else {
            request.answer(200, counter(name, value));
        }
    }
}
