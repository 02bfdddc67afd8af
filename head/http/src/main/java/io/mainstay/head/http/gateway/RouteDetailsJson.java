package io.mainstay.head.http.gateway;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.gateway.api.GatewayStats.RouteTraffic;
import io.mainstay.gateway.route.Route;

import java.util.List;
import java.util.Map;

/// A gateway route, with its timeouts.
///
/// @param longestMs the worst-case duration of a request
/// @param longest the components of `longestMs`
record RouteDetailsJson(
        @JsonUnwrapped RouteSummaryJson summary,
        List<RouteClauseJson> predicateClauses,
        List<RouteClauseJson> filterClauses,
        Map<String, String> metadata,
        long connectTimeoutMs,
        long responseTimeoutMs,
        long longestMs,
        List<String> longest,
        long revision,
        int missingNodes) {

    static RouteDetailsJson of(
            RouteTraffic traffic, RouteRedactor redactor, long revision, int missingNodes) {
        Route route = traffic.route();

        return new RouteDetailsJson(
                RouteSummaryJson.of(traffic, redactor),
                route.definition().predicates().stream()
                        .map(predicate -> RouteClauseJson.of(predicate, redactor))
                        .toList(),
                route.definition().filters().stream()
                        .map(filter -> RouteClauseJson.of(filter, redactor))
                        .toList(),
                redactor.redactMetadata(route.definition().metadata()),
                route.connectTimeoutMs(),
                route.responseTimeoutMs(),
                route.worstCase().ms(),
                route.worstCase().parts(),
                revision,
                missingNodes);
    }
}
