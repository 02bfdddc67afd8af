package io.mainstay.registry.api;

/// The soft (unreplicated) state of one service instance's lease, which its heartbeats renew. For
/// display.
///
/// @param lastHeartbeatAgeMs time since the last heartbeat, or since the lease was restarted
/// @param remainingMs time until the lease expires; negative while its eviction is suspended
/// @param suspendReason why its eviction is suspended; empty if it is not
/// @param heartbeats heartbeats received since the node became leader
public record LeaseView(
        InstanceKey key,
        long lastHeartbeatAgeMs,
        long remainingMs,
        String suspendReason,
        long heartbeats) {}
