package io.mainstay.coordination.api;

/// The limits of one znode tree and its sessions.
///
/// @param minSessionMs the min session timeout; a shorter request is raised to it
/// @param maxSessionMs the max session timeout; a longer request is lowered to it
/// @param requestBytes the max size of a request; clients also reject larger responses
/// @param sessions the max number of concurrent sessions
/// @param containerSweepMs the interval between checks for empty containers
public record CoordinationLimits(
        int minSessionMs, int maxSessionMs, int requestBytes, int sessions, int containerSweepMs) {

    /// ZooKeeper's defaults, which follow from its 2 s tick and `jute.maxbuffer`.
    public static final CoordinationLimits DEFAULT =
            new CoordinationLimits(4_000, 40_000, 0xfffff, 100_000, 60_000);

    public CoordinationLimits {
        if (minSessionMs < 1 || maxSessionMs < minSessionMs) {
            throw new IllegalArgumentException(
                    "Invalid session timeout range: %d to %d ms"
                            .formatted(minSessionMs, maxSessionMs));
        }
    }

    /// Returns the session timeout for a client that requests `timeoutMs`.
    public int negotiateTimeoutMs(int timeoutMs) {
        return Math.clamp(timeoutMs, minSessionMs, maxSessionMs);
    }
}
