package io.mainstay.coordination.api;

/// Bounds of one tree.
///
/// @param minSessionMs a session that wants less gets this
/// @param maxSessionMs a session that wants more gets this
/// @param requestBytes of one request; clients refuse larger answers, too
/// @param sessions at one time
/// @param containerSweepMs how often containers are looked for whose last child has gone
public record CoordinationLimits(
        int minSessionMs, int maxSessionMs, int requestBytes, int sessions, int containerSweepMs) {

    /// ZooKeeper's, with its tick of 2 s and its `jute.maxbuffer`.
    public static final CoordinationLimits DEFAULT =
            new CoordinationLimits(4_000, 40_000, 0xfffff, 100_000, 60_000);

    public CoordinationLimits {
        if (minSessionMs < 1 || maxSessionMs < minSessionMs) {
            throw new IllegalArgumentException(
                    "Invalid session timeout range: %d to %d ms".formatted(minSessionMs, maxSessionMs));
        }
    }

    /// What a client gets that wants `timeoutMs`.
    public int negotiateTimeoutMs(int timeoutMs) {
        return Math.clamp(timeoutMs, minSessionMs, maxSessionMs);
    }
}
