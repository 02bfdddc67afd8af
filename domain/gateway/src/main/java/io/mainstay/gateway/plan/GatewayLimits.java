package io.mainstay.gateway.plan;

/// Limits on the number and size of routes.
public final class GatewayLimits {

    public static final int MAX_ROUTES = 50_000;

    /// The maximum size of a route file.
    public static final int MAX_FILE_BYTES = 16 << 20;

    /// The maximum compressed size of one change in the raft log: about 50,000 simple routes.
    public static final int MAX_CHANGE_BYTES = 900 << 10;

    /// The maximum uncompressed size of a plan.
    public static final int MAX_PLAN_BYTES = 64 << 20;

    /// The number of retained versions, including the current one.
    public static final int MAX_VERSIONS = 20;

    private GatewayLimits() {}
}
