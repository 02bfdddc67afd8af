package io.mainstay.gateway.route;

/// A validation error in a route plan, the gateway's complete configuration.
///
/// @param source the offending clause, route or plan, from which a file reader can find the line
/// @param routeId empty if the error is not specific to one route
/// @param message states the problem and the allowed values
public record RoutePlanError(Object source, String routeId, String message) {}
