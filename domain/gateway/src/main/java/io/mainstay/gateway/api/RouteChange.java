package io.mainstay.gateway.api;

import java.util.List;

/// A durable change of the routes, by which this node already routes requests.
///
/// @param version the new current version
/// @param added the ids of the added routes; `changed` and `removed` hold route ids too
public record RouteChange(
        PlanVersion version, List<String> added, List<String> changed, List<String> removed) {}
