package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.BloomFilters;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.Range;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// `/api/v1/coordination/filters`: Bloom filters.
final class BloomFilterCalls {

    private static final int BODY_BYTES = 1 << 20;
    private static final int DEFAULT_EXPECTED_KEYS = 100_000;

    List<AdminRoute> routes(CoordinationRouteFactory factory) {
        return List.of(
                factory.route(
                        HttpMethod.GET,
                        "filters",
                        CoordinationPermissions.INSPECT_LOCKS,
                        ResponseType.pageOf(BloomFilterJson.class),
                        BloomFilterCalls::list),
                factory.route(
                        HttpMethod.POST,
                        "filters/{filter}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(BloomFilterJson.class),
                        BloomFilterCalls::add),
                factory.route(
                        HttpMethod.GET,
                        "filters/{filter}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(FilterMatchJson.class),
                        BloomFilterCalls::query),
                factory.route(
                        HttpMethod.DELETE,
                        "filters/{filter}",
                        CoordinationPermissions.USE_LOCKS,
                        ResponseType.of(RemovedJson.class),
                        BloomFilterCalls::remove));
    }

    private static void list(AdminRequest request, Coordination coordination) {
        List<BloomFilterJson> items = new ArrayList<>();
        coordination
                .filters()
                .addCounts()
                .forEach((name, added) -> items.add(new BloomFilterJson(name, added)));
        ListPager.of(BloomFilterJson.class, BloomFilterJson::name).respond(request, items);
    }

    private record AddKeysBody(
            @Nullable List<String> add,
            @Range(min = 1, max = BloomFilters.MAX_EXPECTED_KEYS)
                    @Default(number = DEFAULT_EXPECTED_KEYS)
                    int expected) {}

    private static void add(AdminRequest request, Coordination coordination) {
        request.readBody(
                BODY_BYTES,
                AddKeysBody.class,
                body -> {
                    List<String> keys = body.add();
                    if (keys == null || keys.size() > BloomFilters.MAX_KEYS_PER_CALL) {
                        throw new BadRequestException(
                                "add",
                                "'add' is missing or has too many keys",
                                "a list of up to %d strings"
                                        .formatted(BloomFilters.MAX_KEYS_PER_CALL));
                    }
                    String name = request.pathParam(0);
                    coordination
                            .filters()
                            .add(
                                    name,
                                    body.expected(),
                                    keys,
                                    request.onLoop(
                                            added -> {
                                                if (added == null) {
                                                    respondUnavailable(request);
                                                } else {
                                                    request.respond(
                                                            200, new BloomFilterJson(name, added));
                                                }
                                            }));
                });
    }

    private static void respondUnavailable(AdminRequest request) {
        request.respondError(
                503,
                "UNAVAILABLE",
                "cannot change the Bloom filter: writes are temporarily unavailable, or there are too many filters",
                "");
    }

    private static void query(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        boolean mayContain =
                coordination.filters().mightContain(request.pathParam(0), request.query("key", ""));
        request.respond(200, new FilterMatchJson(mayContain));
    }

    private static void remove(AdminRequest request, Coordination coordination) {
        coordination
                .filters()
                .remove(
                        request.pathParam(0),
                        request.onLoop(
                                removed -> {
                                    if (removed == null) {
                                        respondUnavailable(request);
                                    } else {
                                        request.respond(200, new RemovedJson(removed));
                                    }
                                }));
    }
}
