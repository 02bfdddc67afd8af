package io.mainstay.head.http;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.IdSpan;
import io.mainstay.coordination.api.IdAllocator;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `/api/v1/coordination/ids`: ids that rise with time and never come twice.
final class IdCalls {

    private static final int BODY_BYTES = 1 << 10;
    private static final int MOST_SPAN_MS = 60_000;

    List<Route> routes(CoordinationDoor door) {
        return List.of(door.route(HttpMethod.POST, "ids", Right.LOCK, IdCalls::make));
    }

    /// Some ids as texts, since JSON's numbers are too short for them in many languages; or a stretch for who makes them without asking.
    private static void make(AdminRequest request, Coordination coordination) {
        IdAllocator here = coordination.ids();
        request.body(
                BODY_BYTES,
                body -> {
                    int spanMs = body.number("spanMs", 0, MOST_SPAN_MS, 0);
                    int count = body.number("count", 1, IdAllocator.MAX_IDS_PER_CALL, 1);
                    body.noOthers();
                    if (spanMs > 0) {
                        here.reserveSpan(spanMs, request.onLoop(span -> spanned(request, span)));
                    } else {
                        here.next(count, request.onLoop(made -> made(request, made)));
                    }
                });
    }

    private static void spanned(AdminRequest request, @Nullable IdSpan span) {
        if (span == null) {
            unavailable(request);
            return;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("worker", span.worker());
        fields.put("fromMs", span.fromMs());
        fields.put("untilMs", span.untilMs());
        request.answer(200, fields);
    }

    private static void made(AdminRequest request, @Nullable List<Long> made) {
        if (made == null) {
            unavailable(request);
        } else {
            request.answer(200, Map.of("ids", made.stream().map(String::valueOf).toList()));
        }
    }

    private static void unavailable(AdminRequest request) {
        request.error(503, "UNAVAILABLE", "no ids can be made now; the same call again", "");
    }
}
