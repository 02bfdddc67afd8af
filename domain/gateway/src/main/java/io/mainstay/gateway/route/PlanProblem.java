package io.mainstay.gateway.route;

/// Something in a plan that cannot be used.
///
/// @param source the clause, route or plan itself that it concerns: whoever read a file knows the
///     line
/// @param routeId empty: it concerns all
/// @param message says what is wrong and what is taken
public record PlanProblem(Object source, String routeId, String message) {}
