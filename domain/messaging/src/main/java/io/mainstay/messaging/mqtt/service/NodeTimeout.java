package io.mainstay.messaging.mqtt.service;

import java.util.function.IntToLongFunction;

/// The time for which a paused or partitioned node keeps its sessions. Ending a clean session drops its
/// messages.
///
/// @param silentMs see [io.mainstay.kernel.peer.TcpPeerLink#silentMs]
public record NodeTimeout(long timeoutMs, IntToLongFunction silentMs) {

    /// Whether a node is unreachable, but neither known to be down nor timed out.
    boolean mayReturn(int node) {
        long ms = silentMs.applyAsLong(node);
        return ms > 0 && ms < timeoutMs;
    }
}
