package io.mainstay.kernel.peer;

import io.mainstay.kernel.group.transport.BulkLink;

import java.time.Duration;

/// @param frameBytes the max frame size; a raft batch has at most 8 MiB
/// @param queueBytes the max bytes queued for a slow peer. Further frames are dropped, which the
///     raft engine treats like an unreachable peer
/// @param callBytes the max size of a call's request or response
/// @param maxPendingCalls the max pending calls from one node to another, per lane
/// @param maxExtraConnections the max inbound connections beyond one per member and lane
/// @param handshakeTimeout the time allowed for sending a hello and receiving the response
/// @param initialBackoff the delay before a reconnect; it doubles up to `maxBackoff`
/// @param heartbeatInterval the idle time after which a heartbeat is requested
/// @param idleTimeout the time without any data, even a heartbeat, after which a connection is
///     closed. Otherwise TCP would retransmit with growing backoff, up to minutes after the network
///     has recovered
record PeerLimits(
        int frameBytes,
        int queueBytes,
        int callBytes,
        int maxPendingCalls,
        int maxExtraConnections,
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
