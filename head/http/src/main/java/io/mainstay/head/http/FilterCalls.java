package io.mainstay.head.http;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.BloomFilters;
import io.vertx.core.http.HttpMethod;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `/api/v1/coordination/filters`: Bloom filters.
final class FilterCalls {

    private static final int BODY_BYTES = 1 << 20;
    private static final int USUAL_EXPECTED = 100_000;

    List<Route> routes(CoordinationDoor door) {
        return List.of(
                door.route(HttpMethod.GET, "filters", Right.READ, FilterCalls::list),
                door.route(HttpMethod.POST, "filters/{filter}", Right.LOCK, FilterCalls::add),
                door.route(HttpMethod.GET, "filters/{filter}", Right.LOCK, FilterCalls::ask),
                door.route(HttpMethod.DELETE, "filters/{filter}", Right.LOCK, FilterCalls::remove));
    }

    private static void list(AdminRequest request, Coordination coordination) {
        List<Map<String, Object>> items = new ArrayList<>();
        coordination.filters().addCounts().forEach((name, added) -> items.add(fields(name, added)));
        request.answer(200, Map.of("items", items));
    }

    private static Map<String, Object> fields(String name, long added) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", name);
        fields.put("added", added);
        return fields;
    }

    private static void add(AdminRequest request, Coordination coordination) {
        request.body(
                BODY_BYTES,
                body -> {
                    List<String> keys = body.textList("add");
                    int expected =
                            body.number("expected", 1, BloomFilters.MAX_EXPECTED_KEYS, USUAL_EXPECTED);
                    body.noOthers();
                    if (keys == null || keys.size() > BloomFilters.MAX_KEYS_PER_CALL) {
                        throw new BadRequestException(
                                "add",
                                "'add' names the keys",
                                "a list of up to %d texts".formatted(BloomFilters.MAX_KEYS_PER_CALL));
                    }
                    String name = request.name(0);
                    coordination
                            .filters()
                            .add(
                                    name,
                                    expected,
                                    keys,
                                    request.onLoop(
                                            added -> {
                                                if (added == null) {
                                                    unavailable(request);
                                                } else {
                                                    request.answer(200, fields(name, added));
                                                }
                                            }));
                });
    }

    private static void unavailable(AdminRequest request) {
        request.error(
                503, "UNAVAILABLE", "nothing can be added now, or there are too many filters", "");
    }

    private static void ask(AdminRequest request, Coordination coordination)
            throws BadRequestException {
        boolean may = coordination.filters().mightContain(request.name(0), request.query("key", ""));
        request.answer(200, Map.of("mayHave", may));
    }

    private static void remove(AdminRequest request, Coordination coordination) {
        coordination
                .filters()
                .remove(
                        request.name(0),
                        request.onLoop(
                                was -> {
                                    if (was == null) {
                                        unavailable(request);
                                    } else {
                                        request.answer(200, Map.of("removed", was));
                                    }
                                }));
    }
}
