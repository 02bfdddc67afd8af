package io.mainstay.gateway.command;

import io.mainstay.common.codec.Biased;
import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.kernel.group.FormatLevel;

/// A raft log command that changes the routes. Its content was validated before it was proposed.
@Encoded
@Since(GatewayCommand.LEVEL)
public sealed interface GatewayCommand {

    /// The format level of the first of these commands.
    int LEVEL = FormatLevel.CLUSTERS;

    FieldCodec<GatewayCommand> CODEC = FieldCodec.of(GatewayCommand.class);

    /// The author and description of a change. See [io.mainstay.gateway.api.PlanVersion].
    record AuditInfo(String author, String description, String digest) {}

    /// Replaces the whole plan.
    ///
    /// @param expectedRevision the revision that must still be current; -1 skips the check
    @Tag(1)
    record Replace(
            AuditInfo audit,
            @Biased(1) long expectedRevision,
            @CodedBy(CompressedPlanCodec.class) RoutePlan plan)
            implements GatewayCommand {}

    /// Adds a route, or replaces the route with the same id and keeps its position.
    @Tag(2)
    record Put(AuditInfo audit, RouteDefinition route) implements GatewayCommand {}

    @Tag(3)
    record Remove(AuditInfo audit, String id) implements GatewayCommand {}

    /// Rolls back to an earlier version.
    @Tag(4)
    record Restore(AuditInfo audit, long revision) implements GatewayCommand {}

    /// Removes the routes of a namespace from the earlier versions.
    @Tag(5)
    @Since(FormatLevel.V0_5)
    record ForgetNamespace(String namespace) implements GatewayCommand {}
}
