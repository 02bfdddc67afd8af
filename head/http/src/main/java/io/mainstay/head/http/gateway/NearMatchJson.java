package io.mainstay.head.http.gateway;

import io.mainstay.gateway.route.RouteExplanation;

import java.util.List;

/// A route that nearly matches a request.
///
/// @param missing the first predicate that does not match
record NearMatchJson(String route, String missing, List<PredicateResultJson> predicates) {

    static NearMatchJson of(RouteExplanation.NearMatch near, RouteRedactor redactor) {

        return new NearMatchJson(
                near.routeId(),
                redactor.redactClause(near.firstMismatch()),
                near.checks().stream()
                        .map(
                                check ->
                                        new PredicateResultJson(
                                                redactor.redactClause(check.predicate()),
                                                check.matches()))
                        .toList());
    }
}
