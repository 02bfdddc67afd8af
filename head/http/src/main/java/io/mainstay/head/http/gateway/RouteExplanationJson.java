package io.mainstay.head.http.gateway;

import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.RouteExplanation;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// The way in which the gateway would handle a request.
///
/// @param route empty if no route matches
/// @param answer the status if the gateway responds itself; 0 if it forwards the request
/// @param longest the components of `longestMs`
/// @param passedOver the routes that nearly match
record RouteExplanationJson(
        String route,
        int answer,
        String target,
        long longestMs,
        List<String> longest,
        List<String> predicates,
        Map<String, String> variables,
        List<FilterStepJson> filters,
        List<NearMatchJson> passedOver) {

    /// @param visible the ids of the routes that the caller may see
    static RouteExplanationJson of(
            RouteExplanation explanation, Set<String> visible, RouteRedactor redactor) {
        Route route = explanation.route();
        return new RouteExplanationJson(
                route == null ? "" : route.id(),
                explanation.directStatus(),
                redactor.redactUrl(explanation.target()),
                route == null ? 0 : route.worstCase().ms(),
                route == null ? List.of() : route.worstCase().parts(),
                explanation.predicates().stream().map(redactor::redactClause).toList(),
                explanation.variables(),
                explanation.steps().stream()
                        .map(step -> FilterStepJson.of(step, redactor))
                        .toList(),
                explanation.nearMatches().stream()
                        .filter(near -> visible.contains(near.routeId()))
                        .map(near -> NearMatchJson.of(near, redactor))
                        .toList());
    }
}
