package io.mainstay.gateway.api;

import io.mainstay.gateway.plan.RoutePlan;

/// One version of the [RoutePlan] (the gateway's complete configuration), current or historical.
///
/// @param revision the raft offset of the change that created it
/// @param atMs the leader's Unix time of that change
/// @param author the user who made the change; empty if the request was not authenticated
/// @param description a short summary of the change, such as `import of gateway.yaml`
/// @param digest the digest of the source file, which prevents importing a file twice; empty if
///     there is no file
public record PlanVersion(
        long revision,
        long atMs,
        String author,
        String description,
        String digest,
        RoutePlan plan) {

    public static final PlanVersion INITIAL = new PlanVersion(0, 0, "", "", "", RoutePlan.EMPTY);
}
