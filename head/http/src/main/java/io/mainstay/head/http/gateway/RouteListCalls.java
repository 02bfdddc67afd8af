package io.mainstay.head.http.gateway;

import io.mainstay.gateway.api.GatewayStats;
import io.mainstay.gateway.api.GatewayStats.RouteTraffic;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ListPager;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Lists and shows the gateway's routes with their traffic.
record RouteListCalls(Supplier<GatewayStats> stats) {

    /// The `name` filter searches a route's id, URI and predicates.
    private static ListPager<RouteTraffic, RouteSummaryJson> paging(RouteRedactor redactor) {
        return new ListPager<>(
                each ->
                        String.join(
                                " ",
                                each.route().id(),
                                redactor.redactUrl(each.route().definition().uri()),
                                each.route().definition().predicates().stream()
                                        .map(redactor::redactClause)
                                        .toList()
                                        .toString()),
                Map.of(
                        "id",
                        Comparator.comparing(each -> each.route().id()),
                        "requests",
                        Comparator.comparingLong(each -> each.stats().requests()),
                        "serverErrors",
                        Comparator.comparingLong(each -> each.stats().statuses().get(5)),
                        "running",
                        Comparator.comparingLong(each -> each.stats().inFlight()),
                        "p99Ms",
                        Comparator.comparingDouble(each -> each.stats().percentileMs(0.99))),
                each -> RouteSummaryJson.of(each, redactor));
    }

    void list(AdminRequest request) throws BadRequestException {
        var pager = paging(RouteRedactor.of(request.principal()));
        withRoutes(
                request,
                (report, routes) -> {
                    try {
                        request.respond(
                                200,
                                new RouteListJson(
                                        report.revision(),
                                        RouteTotalsJson.of(routes),
                                        report.missingNodes(),
                                        pager.page(request, routes)));
                    } catch (BadRequestException invalid) {
                        request.reject(invalid);
                    }
                });
    }

    void show(AdminRequest request) throws BadRequestException {
        String id = request.pathParam(0);
        RouteRedactor redactor = RouteRedactor.of(request.principal());
        withRoutes(
                request,
                (report, routes) -> {
                    for (RouteTraffic each : routes) {
                        if (each.route().id().equals(id)) {
                            request.respond(
                                    200,
                                    RouteDetailsJson.of(
                                            each,
                                            redactor,
                                            report.revision(),
                                            report.missingNodes()));
                            return;
                        }
                    }
                    request.respondError(404, "no-route", "route not found: '" + id + "'", "");
                });
    }

    /// @param then receives the routes that the request selects, on its event loop
    private void withRoutes(
            AdminRequest request, BiConsumer<GatewayStats.Report, List<RouteTraffic>> then)
            throws BadRequestException {
        RouteScope scope = RouteScope.of(request);
        boolean withDiscovered = request.queryFlag("discovered");
        Predicate<RouteTraffic> isSelected =
                each ->
                        (withDiscovered || !each.isDiscovered())
                                && scope.includes(each.route().definition());
        Consumer<GatewayStats.Report> select =
                report -> then.accept(report, report.routes().stream().filter(isSelected).toList());
        if (request.queryFlag("cluster")) {
            stats.get().ofCluster().thenAccept(request.onLoop(select));
        } else {
            select.accept(stats.get().ofThisNode());
        }
    }
}
