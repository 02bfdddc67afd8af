package io.mainstay.head.http.coordination;

import io.mainstay.access.api.Quota;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.DistributedLocks;
import io.mainstay.coordination.api.LockOutcome;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.LockView;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.Range;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/// `/api/v1/coordination/sessions`, `locks` and `counters`. Clients wait by long polling: a request
/// blocks for at most 30 s, then the client repeats it.
final class LockAndCounterCalls {

    private static final int BODY_BYTES = 64 << 10;
    private static final int MAX_WAIT_MS = 30_000;
    private static final int DEFAULT_SESSION_TIMEOUT_MS = 15_000;
    private static final int MAX_SESSION_TIMEOUT_MS = 3_600_000;
    private static final int MAX_DELTA = 1_000_000_000;
    private static final int UNBOUNDED = Integer.MIN_VALUE;

    List<AdminRoute> routes(CoordinationRouteFactory factory) {
        return List.of(
                factory.writeRoute(
                        HttpMethod.POST,
                        "sessions",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(OpenedSessionJson.class),
                        this::openSession),
                factory.writeRoute(
                        HttpMethod.PUT,
                        "sessions/{session}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(EmptyJson.class),
                        this::heartbeat),
                factory.writeRoute(
                        HttpMethod.DELETE,
                        "sessions/{session}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(EmptyJson.class),
                        this::closeSession),
                factory.route(
                        HttpMethod.GET,
                        "locks",
                        CoordinationPermissions.INSPECT_LOCKS,
                        ResponseType.pageOf(LockJson.class),
                        this::list),
                factory.route(
                        HttpMethod.GET,
                        "locks/{lock}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(LockJson.class),
                        this::show),
                factory.writeRoute(
                        HttpMethod.PUT,
                        "locks/{lock}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(GrantedJson.class),
                        this::acquire),
                factory.writeRoute(
                        HttpMethod.DELETE,
                        "locks/{lock}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(ReleasedJson.class),
                        this::release),
                factory.route(
                        HttpMethod.GET,
                        "counters",
                        CoordinationPermissions.INSPECT_LOCKS,
                        ResponseType.pageOf(CounterJson.class),
                        this::listCounters),
                factory.route(
                        HttpMethod.GET,
                        "counters/{counter}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(CounterJson.class),
                        this::counter),
                factory.writeRoute(
                        HttpMethod.POST,
                        "counters/{counter}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(CounterJson.class),
                        this::add));
    }

    private record SessionBody(
            @Range(min = 1, max = MAX_SESSION_TIMEOUT_MS)
                    @Default(number = DEFAULT_SESSION_TIMEOUT_MS)
                    int timeoutMs) {}

    private void openSession(AdminRequest request, Coordination coordination) {
        request.readBody(
                BODY_BYTES,
                SessionBody.class,
                body ->
                        coordination.openSession(
                                body.timeoutMs(),
                                request.onLoop(outcome -> onSessionOpened(request, outcome))));
    }

    private static void onSessionOpened(AdminRequest request, SessionOutcome outcome) {
        switch (outcome) {
            case SessionOutcome.Open open ->
                    request.respond(
                            201,
                            new OpenedSessionJson(
                                    CoordinationSessionKey.encode(open), open.timeoutMs()));
            case SessionOutcome.Expired _ ->
                    request.respondError(503, "expired", "the session has expired", "");
            case SessionOutcome.Unavailable(String reason) ->
                    request.respondError(503, "UNAVAILABLE", reason, "");
        }
    }

    private void heartbeat(AdminRequest request, Coordination coordination) {
        CoordinationSessionKey.authenticate(
                request,
                coordination,
                request.pathParam(0),
                key ->
                        coordination.heartbeat(
                                key.session(),
                                request.onLoop(alive -> onHeartbeat(request, alive))));
    }

    private static void onHeartbeat(AdminRequest request, boolean alive) {
        if (alive) {
            request.respond(200, new EmptyJson());
        } else {
            request.respondError(
                    503,
                    "UNAVAILABLE",
                    "this node cannot determine whether the session has expired",
                    "a retry of the same request, on any node");
        }
    }

    private void closeSession(AdminRequest request, Coordination coordination) {
        CoordinationSessionKey.authenticate(
                request,
                coordination,
                request.pathParam(0),
                key ->
                        coordination.terminateSession(
                                key.session(),
                                request.onLoop(ended -> request.respond(200, new EmptyJson()))));
    }

    private void list(AdminRequest request, Coordination coordination) {
        List<LockJson> items =
                coordination.locks().locks().stream()
                        .sorted(Comparator.comparing(LockView::name))
                        .map(LockJson::of)
                        .toList();
        ListPager.of(LockJson.class, LockJson::name).respond(request, items);
    }

    /// Shows a lock. With `changedAfter`, waits until the lock has changed since that token.
    private void show(AdminRequest request, Coordination coordination) throws BadRequestException {
        String name = request.pathParam(0);
        long after = queryLong(request, "changedAfter", -1);
        int waitMs = request.query("waitMs", MAX_WAIT_MS, MAX_WAIT_MS);
        Consumer<@Nullable LockView> response =
                request.onLoop(
                        lock ->
                                request.respond(
                                        200,
                                        LockJson.of(
                                                lock == null
                                                        ? new LockView(
                                                                name, 0, List.of(), List.of(), 0)
                                                        : lock)));
        coordination.locks().await(name, lock -> hasChangedAfter(lock, after), waitMs, response);
    }

    /// @param after the token of the last change that the client has seen; if negative, any state
    ///     matches
    static boolean hasChangedAfter(@Nullable LockView lock, long after) {
        return after < 0 || (lock == null ? after > 0 : lock.lastChangeToken() > after);
    }

    static long queryLong(AdminRequest request, String name, long defaultValue)
            throws BadRequestException {
        String text = request.query(name, Long.toString(defaultValue));
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException notANumber) {
            throw new BadRequestException(
                    name, name + " has an invalid value: '" + text + "'", "a number");
        }
    }

    private void acquire(AdminRequest request, Coordination coordination) {
        request.readBody(
                BODY_BYTES,
                body -> {
                    String session = body.requiredString("session");
                    String holder = body.string("holder", "-");
                    int totalPermits = body.intValue("of", 1, LockRequest.ALL, LockRequest.ALL);
                    int permits =
                            body.intValue(
                                    "permits", LockRequest.BARRIER, LockRequest.ALL, totalPermits);
                    String data = body.string("data", "");
                    int waitMs = body.intValue("waitMs", 0, MAX_WAIT_MS, 0);
                    body.rejectUnknownFields();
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
                                                            request.pathParam(0),
                                                            holder,
                                                            permits,
                                                            totalPermits,
                                                            data),
                                                    waitMs,
                                                    request.onLoop(
                                                            outcome ->
                                                                    respond(
                                                                            request,
                                                                            coordination,
                                                                            outcome))));
                });
    }

    private void release(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        String holder = request.query("holder", "-");
        CoordinationSessionKey.authenticate(
                request,
                coordination,
                request.query("session", ""),
                key ->
                        coordination
                                .locks()
                                .release(
                                        key.session(),
                                        request.pathParam(0),
                                        holder,
                                        request.onLoop(
                                                outcome ->
                                                        respond(request, coordination, outcome))));
    }

    static void respond(AdminRequest request, Coordination coordination, LockOutcome outcome) {
        switch (outcome) {
            case LockOutcome.Granted(long token) -> request.respond(200, new GrantedJson(token));
            case LockOutcome.Released _ -> request.respond(200, new ReleasedJson(true));
            case LockOutcome.NotHeld _ -> request.respond(200, new ReleasedJson(false));
            case LockOutcome.Busy _ ->
                    request.respondError(
                            409,
                            "busy",
                            "the lock is held by another client",
                            "a retry of the same request, to keep waiting");
            case LockOutcome.Rejected(var reason)
                    when reason == LockOutcome.Reason.QUOTA_EXCEEDED ->
                    CoordinationRouteFactory.respondOverQuota(request, coordination, Quota.LOCKS);
            case LockOutcome.Rejected(var reason) ->
                    request.respondError(status(reason), reason.name(), errorMessage(reason), "");
        }
    }

    private static int status(LockOutcome.Reason reason) {
        return switch (reason) {
            case SESSION_EXPIRED -> 404;
            case OTHER_SIZE, QUOTA_EXCEEDED -> 409;
            case BAD_REQUEST -> 400;
            case TOO_MANY, UNAVAILABLE, UNKNOWN -> 503;
        };
    }

    private static String errorMessage(LockOutcome.Reason reason) {
        return switch (reason) {
            case SESSION_EXPIRED -> "the session has expired";
            case OTHER_SIZE -> "the lock is in use with a different number of permits";
            case BAD_REQUEST ->
                    "invalid lock request: names must have 1 to %d characters, data at most %d, and permits must be 0 to 'of'"
                            .formatted(LockRequest.MAX_NAME_CHARS, LockRequest.MAX_DATA_CHARS);
            case TOO_MANY ->
                    "too many locks for their limit or their share of memory.state-bytes (see 'mainstay status'), or too many requests for this lock";
            case QUOTA_EXCEEDED -> "too many locks, or too many requests for this lock";
            case UNAVAILABLE ->
                    "the node is temporarily unavailable for writes: nothing was changed";
            case UNKNOWN -> "the outcome is unknown: retry the same request to find out";
        };
    }

    private void listCounters(AdminRequest request, Coordination coordination) {
        List<CounterJson> items = new ArrayList<>();
        new TreeMap<>(coordination.locks().counters())
                .forEach((name, value) -> items.add(new CounterJson(name, value)));
        ListPager.of(CounterJson.class, CounterJson::name).respond(request, items);
    }

    /// Shows a counter. With `atMost`, waits until the counter is at or below that value, like a
    /// latch.
    private void counter(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        String name = request.pathParam(0);
        long atMost = queryLong(request, "atMost", Long.MAX_VALUE);
        coordination
                .locks()
                .awaitCounter(
                        name,
                        value -> value <= atMost,
                        request.query("waitMs", MAX_WAIT_MS, MAX_WAIT_MS),
                        request.onLoop(value -> respondCounter(request, name, value)));
    }

    private record CounterBody(
            @Range(min = -MAX_DELTA, max = MAX_DELTA) @Default(number = 1) int add,
            @Range(min = -MAX_DELTA, max = MAX_DELTA) @Default(number = UNBOUNDED) int least) {}

    private void add(AdminRequest request, Coordination coordination) {
        request.readBody(
                BODY_BYTES,
                CounterBody.class,
                body -> {
                    int delta = body.add();
                    int min = body.least();
                    String name = request.pathParam(0);
                    if (!LockRequest.isValidName(name)) {
                        request.respondError(
                                400,
                                "INVALID",
                                "invalid counter name: it must have 1 to %d characters, and no control characters"
                                        .formatted(LockRequest.MAX_NAME_CHARS),
                                "");
                    } else if (min == UNBOUNDED) {
                        coordination
                                .locks()
                                .addToCounter(
                                        name,
                                        delta,
                                        request.onLoop(
                                                value ->
                                                        onAdd(request, coordination, name, value)));
                    } else {
                        coordination
                                .locks()
                                .addToCounterWithFloor(
                                        name,
                                        delta,
                                        min,
                                        request.onLoop(
                                                value ->
                                                        onBoundedAdd(
                                                                request,
                                                                coordination,
                                                                name,
                                                                value)));
                    }
                });
    }

    private static void onBoundedAdd(
            AdminRequest request,
            Coordination coordination,
            String name,
            @Nullable OptionalLong value) {
        if (value != null && value.isEmpty()) {
            request.respondError(409, "too-little", "the counter would fall below 'least'", "");
        } else {
            onAdd(request, coordination, name, value == null ? null : value.getAsLong());
        }
    }

    private static void onAdd(
            AdminRequest request, Coordination coordination, String name, @Nullable Long value) {
        DistributedLocks locks = coordination.locks();
        if (value == null
                && locks.counter(name) == 0
                && locks.counters().size()
                        >= request.access().quota(coordination.namespace(), Quota.COUNTERS)) {
            CoordinationRouteFactory.respondOverQuota(request, coordination, Quota.COUNTERS);
        } else if (value == null
                && locks.counter(name) == 0
                && locks.describeCounterExcess(name) instanceof String excess) {
            request.respondError(503, "TOO_MANY", "New counter rejected: " + excess, "");
        } else {
            respondCounter(request, name, value);
        }
    }

    private static void respondCounter(AdminRequest request, String name, @Nullable Long value) {
        if (value == null) {
            request.respondError(
                    503, "UNAVAILABLE", "the counter is temporarily unavailable for writes", "");
        } else {
            request.respond(200, new CounterJson(name, value));
        }
    }
}
