package io.mainstay.head.http.gateway;

import io.mainstay.gateway.route.RouteExplanation;

import java.util.List;

/// The effect of one filter.
///
/// @param changes the changes to the request
/// @param onAnswer the changes to the response
record FilterStepJson(String filter, List<String> changes, List<String> onAnswer) {

    static FilterStepJson of(RouteExplanation.FilterStep step, RouteRedactor redactor) {

        return new FilterStepJson(
                redactor.redactClause(step.filter()),
                redactor.redactChanges(step.requestChanges()),
                redactor.redactChanges(step.responseChanges()));
    }
}
