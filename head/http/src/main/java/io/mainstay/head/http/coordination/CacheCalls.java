package io.mainstay.head.http.coordination;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Quota;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.Result;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.SharedCaches;
import io.mainstay.coordination.api.SharedCaches.LookupResult;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.Range;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// `/api/v1/coordination/caches`: shared caches, where one client loads a missing key while the
/// others wait.
final class CacheCalls {

    /// A JSON escape can take six bytes per character.
    private static final int BODY_BYTES = 6 * SharedCaches.MAX_VALUE_BYTES + (1 << 10);

    private static final int SMALL_BODY_BYTES = 1 << 10;
    private static final int DEFAULT_TTL_MS = 600_000;
    private static final int DEFAULT_LOAD_MS = 30_000;
    private static final int MAX_LOAD_MS = 600_000;
    private static final int MAX_WAIT_MS = 25_000;

    List<AdminRoute> routes(CoordinationRouteFactory factory) {
        String entryPath = "caches/{cache}/{key}";
        return List.of(
                factory.route(
                        HttpMethod.GET,
                        "caches",
                        AdminPermission.inRequestedNamespace(Action.INSPECT, ResourceType.CACHE),
                        ResponseType.pageOf(CacheJson.class),
                        CacheCalls::list),
                factory.route(
                        HttpMethod.GET,
                        "caches/{cache}",
                        CoordinationPermissions.USE_CACHE,
                        ResponseType.pageOf(CacheKeyJson.class),
                        CacheCalls::listKeys),
                factory.route(
                        HttpMethod.GET,
                        entryPath,
                        CoordinationPermissions.USE_CACHE,
                        ResponseType.of(CachedValueJson.class),
                        CacheCalls::peek),
                factory.route(
                        HttpMethod.POST,
                        entryPath,
                        CoordinationPermissions.USE_CACHE,
                        ResponseType.oneOf(CachedValueJson.class, LoadTokenJson.class),
                        CacheCalls::getOrLoad),
                factory.route(
                        HttpMethod.PUT,
                        entryPath,
                        CoordinationPermissions.USE_CACHE,
                        ResponseType.of(StoredJson.class),
                        CacheCalls::put),
                factory.route(
                        HttpMethod.DELETE,
                        entryPath,
                        CoordinationPermissions.USE_CACHE,
                        ResponseType.of(RemovedJson.class),
                        CacheCalls::remove));
    }

    private static void list(AdminRequest request, Coordination coordination) {
        List<CacheJson> items = new ArrayList<>();
        coordination.caches().sizes().forEach((name, keys) -> items.add(new CacheJson(name, keys)));
        ListPager.of(CacheJson.class, CacheJson::name).respond(request, items);
    }

    private static void listKeys(AdminRequest request, Coordination coordination) {
        SharedCaches caches = coordination.caches();
        String cache = request.pathParam(0);
        new ListPager<String, CacheKeyJson>(
                        key -> key,
                        Map.of("key", Comparator.<String>naturalOrder()),
                        key -> CacheKeyJson.of(key, caches.status(cache, key)))
                .respond(request, caches.keys(cache));
    }

    private static void peek(AdminRequest request, Coordination coordination) {
        LookupResult.Hit found =
                coordination.caches().peek(request.pathParam(0), request.pathParam(1));
        if (found == null) {
            request.respondError(404, "not-cached", "key not found in the cache", "");
        } else {
            request.setVersion(found.version());
            request.respond(200, new CachedValueJson(found.value()));
        }
    }

    private record LookupBody(
            @Range(min = 1_000, max = SharedCaches.MAX_TTL_MS) @Default(number = DEFAULT_TTL_MS)
                    int ttlMs,
            @Range(min = 100, max = MAX_LOAD_MS) @Default(number = DEFAULT_LOAD_MS) int loadMs,
            @Range(min = 0, max = MAX_WAIT_MS) @Default(number = 0) int waitMs) {}

    private static void getOrLoad(AdminRequest request, Coordination coordination) {
        request.readBody(
                SMALL_BODY_BYTES,
                LookupBody.class,
                body -> {
                    SharedCaches.LookupRequest lookup =
                            new SharedCaches.LookupRequest(
                                    request.pathParam(0),
                                    request.pathParam(1),
                                    body.ttlMs(),
                                    body.loadMs(),
                                    body.waitMs());
                    coordination
                            .caches()
                            .lookup(
                                    lookup,
                                    request.onLoop(
                                            found -> onLookup(request, coordination, found)));
                });
    }

    private static void onLookup(
            AdminRequest request, Coordination coordination, LookupResult found) {
        switch (found) {
            case LookupResult.Hit(String text) -> request.respond(200, new CachedValueJson(text));
            case LookupResult.Miss(long token) ->
                    request.respond(200, new LoadTokenJson("" + token));
            case LookupResult.Busy _ ->
                    request.respondError(
                            409, "still-loading", "another client is still loading this key", "");
            case LookupResult.QuotaExceeded _ ->
                    CoordinationRouteFactory.respondOverQuota(request, coordination, Quota.ZNODES);
            case LookupResult.Unavailable(String reason) ->
                    request.respondError(503, "UNAVAILABLE", reason, "");
        }
    }

    private static long parseLoadToken(@Nullable String text) throws BadRequestException {
        if (text == null || text.isEmpty()) {
            return 0;
        }
        if (!text.matches("\\d{1,18}")) {
            throw new BadRequestException(
                    "load",
                    "load has an invalid value: '" + text + "'",
                    "the load token from the POST response");
        }
        return Long.parseLong(text);
    }

    private record EntryBody(
            @Nullable String value,
            @Nullable String load,
            @Range(min = 1_000, max = SharedCaches.MAX_TTL_MS) @Default(number = DEFAULT_TTL_MS)
                    int ttlMs) {}

    private static void put(AdminRequest request, Coordination coordination) {
        request.readBody(
                BODY_BYTES,
                EntryBody.class,
                body -> {
                    String text = body.value();
                    long token = parseLoadToken(body.load());
                    if (text != null
                            && text.getBytes(StandardCharsets.UTF_8).length
                                    > SharedCaches.MAX_VALUE_BYTES) {
                        throw new BadRequestException(
                                "value",
                                "the value is too large",
                                "up to %d bytes".formatted(SharedCaches.MAX_VALUE_BYTES));
                    }
                    coordination
                            .caches()
                            .putIf(
                                    request.condition(),
                                    request.pathParam(0),
                                    request.pathParam(1),
                                    token,
                                    text,
                                    body.ttlMs(),
                                    request.onLoop(result -> respondStored(request, result)));
                });
    }

    private static void respondStored(AdminRequest request, Result<Boolean> result) {
        request.respondTo(result, stored -> request.respond(200, new StoredJson(stored)));
    }

    private static void remove(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        long token = parseLoadToken(request.query("load", ""));
        SharedCaches caches = coordination.caches();
        if (token == 0) {
            caches.remove(
                    request.pathParam(0),
                    request.pathParam(1),
                    request.onLoop(
                            removed -> {
                                if (removed) {
                                    request.respond(200, new RemovedJson(true));
                                } else {
                                    request.respondError(
                                            503,
                                            "UNAVAILABLE",
                                            "the cache is temporarily unavailable for writes",
                                            "");
                                }
                            }));
        } else {
            caches.release(
                    request.pathParam(0),
                    request.pathParam(1),
                    token,
                    request.onLoop(released -> request.respond(200, new RemovedJson(released))));
        }
    }
}
