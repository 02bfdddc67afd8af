package io.mainstay.head.http.gateway;

import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// A predicate or filter, in the form that a request accepts.
///
/// @param args the arguments in order
/// @param redacted `true` if values are masked, otherwise absent. A request with this field is
///     rejected, so that a client cannot write the masks back by accident
record RouteClauseJson(String name, Map<String, String> args, @Nullable Boolean redacted) {

    static RouteClauseJson of(Clause clause, RouteRedactor redactor) {
        return new RouteClauseJson(
                clause.name(),
                redactor.redactArguments(clause).args(),
                redactor.redacts(clause) ? Boolean.TRUE : null);
    }
}
