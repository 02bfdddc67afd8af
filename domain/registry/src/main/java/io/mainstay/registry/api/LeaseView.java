package io.mainstay.registry.api;

/// Soft state of one lease, for people.
///
/// @param lastHeartbeatAgeMs since the last beat, or since the grace began
/// @param remainingMs until it is dead; below zero while its eviction is held
/// @param suspendReason why its eviction is held, empty if it is not
/// @param heartbeats beats received since the node leads
public record LeaseView(
        InstanceKey key, long lastHeartbeatAgeMs, long remainingMs, String suspendReason, long heartbeats) {}
