package io.mainstay.gateway.command;

import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;

/// A raft log command that changes the routes. Its content was validated before it was proposed.
public sealed interface GatewayCommand {

    /// The author and description of a change. See [io.mainstay.gateway.api.PlanVersion].
    record AuditInfo(String author, String description, String digest) {}

    /// Replaces the whole plan.
    ///
    /// @param expectedRevision the revision that must still be current; -1 skips the check
    record Replace(AuditInfo audit, long expectedRevision, RoutePlan plan)
            implements GatewayCommand {}

    /// Adds a route, or replaces the route with the same id and keeps its position.
    record Put(AuditInfo audit, RouteDefinition route) implements GatewayCommand {}

    record Remove(AuditInfo audit, String id) implements GatewayCommand {}

    /// Rolls back to an earlier version.
    record Restore(AuditInfo audit, long revision) implements GatewayCommand {}
}
