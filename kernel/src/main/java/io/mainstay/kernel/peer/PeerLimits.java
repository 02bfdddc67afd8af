package io.mainstay.kernel.peer;

import io.mainstay.kernel.group.BulkLink;

import java.time.Duration;

/// @param frameBytes the longest frame that is taken: an engine's batch has at most 8 MiB
/// @param queueBytes what waits for a peer that reads slowly; more is dropped, which the engine
///     takes for a peer that is away
/// @param callBytes the longest question of a call, and the longest answer
/// @param maxPendingCalls that one node may have under way to another in one lane
/// @param maxConnections that others may have open to this node
/// @param handshakeTimeout in which who connects has to say who it is, and has to be answered
/// @param initialBackoff before a connection that ended is opened again; doubles up to `maxBackoff`
/// @param heartbeatInterval a connection on which nothing came for so long is asked for a sign of
///     life
/// @param idleTimeout a connection on which nothing came for so long, not even that sign, is
///     closed: what a dead link has taken would be repeated later
///     and later by the operating system, up to minutes after the link is back
record PeerLimits(
        int frameBytes,
        int queueBytes,
        int callBytes,
        int maxPendingCalls,
        int maxConnections,
        Duration handshakeTimeout,
        Duration initialBackoff,
        Duration maxBackoff,
        Duration heartbeatInterval,
        Duration idleTimeout) {

    static final PeerLimits DEFAULT =
            new PeerLimits(
                    16 << 20,
                    32 << 20,
                    BulkLink.MAX_RESPONSE_BYTES,
                    1_024,
                    128,
                    Duration.ofSeconds(10),
                    Duration.ofMillis(50),
                    Duration.ofSeconds(2),
                    Duration.ofMillis(500),
                    Duration.ofSeconds(2));
}
