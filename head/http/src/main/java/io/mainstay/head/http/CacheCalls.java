package io.mainstay.head.http;

import io.mainstay.coordination.api.SharedCaches;
import io.mainstay.coordination.api.SharedCaches.LookupResult;
import io.mainstay.coordination.api.Coordination;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `/api/v1/coordination/caches`: texts that one process makes for all.
final class CacheCalls {

    /// JSON may write a character in six.
    private static final int BODY_BYTES = 6 * SharedCaches.MAX_VALUE_BYTES;

    private static final int SMALL_BODY_BYTES = 1 << 10;
    private static final int USUAL_TTL_MS = 600_000;
    private static final int USUAL_LOAD_MS = 30_000;
    private static final int MOST_LOAD_MS = 600_000;
    private static final int MOST_WAIT_MS = 25_000;

    List<Route> routes(CoordinationDoor door) {
        String one = "caches/{cache}/{key}";
        return List.of(
                door.route(HttpMethod.GET, "caches", Right.READ, CacheCalls::list),
                door.route(HttpMethod.GET, one, Right.LOCK, CacheCalls::peek),
                door.route(HttpMethod.POST, one, Right.LOCK, CacheCalls::find),
                door.route(HttpMethod.PUT, one, Right.LOCK, CacheCalls::put),
                door.route(HttpMethod.DELETE, one, Right.LOCK, CacheCalls::remove));
    }

    private static void list(AdminRequest request, Coordination coordination) {
        List<Map<String, Object>> items = new ArrayList<>();
        coordination
                .caches()
                .sizes()
                .forEach((name, keys) -> items.add(Map.of("name", name, "keys", keys)));
        request.answer(200, Map.of("items", items));
    }

    private static int ttl(JsonBody body) throws BadRequestException {
        return body.number(
                "ttlMs",
                1_000,
                (int) Math.min(Integer.MAX_VALUE, SharedCaches.MAX_TTL_MS),
                USUAL_TTL_MS);
    }

    private static void value(AdminRequest request, @Nullable String text) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("value", text);
        request.answer(200, fields);
    }

    private static void peek(AdminRequest request, Coordination coordination) {
        LookupResult.Hit found = coordination.caches().peek(request.name(0), request.name(1));
        if (found == null) {
            request.error(404, "not-cached", "the cache does not have it", "");
        } else {
            value(request, found.value());
        }
    }

    private static void find(AdminRequest request, Coordination coordination) {
        request.body(
                SMALL_BODY_BYTES,
                body -> {
                    SharedCaches.LookupRequest wish =
                            new SharedCaches.LookupRequest(
                                    request.name(0),
                                    request.name(1),
                                    ttl(body),
                                    body.number("loadMs", 100, MOST_LOAD_MS, USUAL_LOAD_MS),
                                    body.number("waitMs", 0, MOST_WAIT_MS, 0));
                    body.noOthers();
                    coordination
                            .caches()
                            .lookup(wish, request.onLoop(found -> found(request, found)));
                });
    }

    private static void found(AdminRequest request, LookupResult found) {
        switch (found) {
            case LookupResult.Hit(String text) -> value(request, text);
            case LookupResult.Miss(long token) -> request.answer(200, Map.of("load", "" + token));
            case LookupResult.Busy _ ->
                    request.error(
                            409, "still-loading", "somebody else makes it at this moment", "");
            case LookupResult.Unavailable(String why) -> request.error(503, "UNAVAILABLE", why, "");
        }
    }

    private static long token(@Nullable String text) throws BadRequestException {
        if (text == null || text.isEmpty()) {
            return 0;
        }
        if (!text.matches("\\d{1,18}")) {
            throw new BadRequestException(
                    "load", "load is '" + text + "'", "what the answer to POST said");
        }
        return Long.parseLong(text);
    }

    private static void put(AdminRequest request, Coordination coordination) {
        request.body(
                BODY_BYTES,
                body -> {
                    String text = body.text("value");
                    long token = token(body.text("load"));
                    int ttlMs = ttl(body);
                    body.noOthers();
                    if (text != null
                            && text.getBytes(StandardCharsets.UTF_8).length > SharedCaches.MAX_VALUE_BYTES) {
                        throw new BadRequestException(
                                "value",
                                "the value is too long",
                                "up to %d bytes".formatted(SharedCaches.MAX_VALUE_BYTES));
                    }
                    coordination
                            .caches()
                            .put(
                                    request.name(0),
                                    request.name(1),
                                    token,
                                    text,
                                    ttlMs,
                                    request.onLoop(
                                            kept -> request.answer(200, Map.of("kept", kept))));
                });
    }

    private static void remove(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        long token = token(request.query("load", ""));
        SharedCaches caches = coordination.caches();
        if (token == 0) {
            caches.remove(
                    request.name(0),
                    request.name(1),
                    request.onLoop(
                            removed -> {
                                if (removed) {
                                    request.answer(200, Map.of("removed", true));
                                } else {
                                    request.error(
                                            503,
                                            "UNAVAILABLE",
                                            "the cache cannot be changed now",
                                            "");
                                }
                            }));
        } else {
            caches.release(
                    request.name(0),
                    request.name(1),
                    token,
                    request.onLoop(was -> request.answer(200, Map.of("removed", was))));
        }
    }
}
