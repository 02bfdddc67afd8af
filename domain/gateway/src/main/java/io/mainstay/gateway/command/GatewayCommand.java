package io.mainstay.gateway.command;

import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;

/// A change of the routes. What it brings was tried out before: it can be used.
public sealed interface GatewayCommand {

    /// Who changes, and what they said to it. See [io.mainstay.gateway.api.PlanVersion].
    record AuditInfo(String author, String description, String digest) {}

    /// Takes the place of all there is.
    ///
    /// @param expectedRevision revision that it was made for; -1: whatever there is
    record Replace(AuditInfo audit, long expectedRevision, RoutePlan plan) implements GatewayCommand {}

    /// Adds a route, or takes the place of the one with that id, at its place.
    record Put(AuditInfo audit, RouteDefinition route) implements GatewayCommand {}

    record Remove(AuditInfo audit, String id) implements GatewayCommand {}

    /// Makes a past version the present one again.
    record Restore(AuditInfo audit, long revision) implements GatewayCommand {}
}
