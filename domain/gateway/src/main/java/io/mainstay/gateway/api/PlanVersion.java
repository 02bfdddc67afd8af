package io.mainstay.gateway.api;

import io.mainstay.gateway.plan.RoutePlan;

/// One state of the routes, past or present.
///
/// @param revision raft offset of the change that made it
/// @param atMs the leader's Unix time
/// @param author who changed it; empty: somebody whom the node did not ask for a name
/// @param description was done, a few words: `import of gateway.yaml`
/// @param digest of the file that it came from, so that a file is not read in twice; empty: it came
///     from none
public record PlanVersion(
        long revision, long atMs, String author, String description, String digest, RoutePlan plan) {

    public static final PlanVersion INITIAL = new PlanVersion(0, 0, "", "", "", RoutePlan.EMPTY);
}
