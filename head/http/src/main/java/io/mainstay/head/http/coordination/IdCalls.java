package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.IdAllocator;
import io.mainstay.coordination.api.IdSpan;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.Range;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// `/api/v1/coordination/ids`: generates unique, time-ordered Snowflake ids.
final class IdCalls {

    private static final int BODY_BYTES = 1 << 10;
    private static final int MAX_SPAN_MS = 60_000;

    List<AdminRoute> routes(CoordinationRouteFactory factory) {
        return List.of(
                factory.writeRoute(
                        HttpMethod.POST,
                        "ids",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.oneOf(IdsJson.class, IdSpanJson.class),
                        IdCalls::generate));
    }

    private record IdsBody(
            @Range(min = 0, max = MAX_SPAN_MS) @Default(number = 0) int spanMs,
            @Range(min = 1, max = IdAllocator.MAX_IDS_PER_CALL) @Default(number = 1) int count) {}

    /// Responds with ids as strings, because many languages cannot parse them as JSON numbers
    /// without loss. With `spanMs`, reserves a time span in which the client generates ids locally.
    private static void generate(AdminRequest request, Coordination coordination) {
        IdAllocator generator = coordination.ids();
        request.readBody(
                BODY_BYTES,
                IdsBody.class,
                body -> {
                    if (body.spanMs() > 0) {
                        generator.reserveSpan(
                                body.spanMs(), request.onLoop(span -> respondSpan(request, span)));
                    } else {
                        generator.next(
                                body.count(), request.onLoop(ids -> respondIds(request, ids)));
                    }
                });
    }

    private static void respondSpan(AdminRequest request, @Nullable IdSpan span) {
        if (span == null) {
            respondUnavailable(request);
            return;
        }
        request.respond(200, new IdSpanJson(span.worker(), span.fromMs(), span.untilMs()));
    }

    private static void respondIds(AdminRequest request, @Nullable List<Long> ids) {
        if (ids == null) {
            respondUnavailable(request);
        } else {
            request.respond(200, new IdsJson(ids.stream().map(String::valueOf).toList()));
        }
    }

    private static void respondUnavailable(AdminRequest request) {
        request.respondError(
                503,
                "UNAVAILABLE",
                "id generation is temporarily unavailable: retry the request",
                "");
    }
}
