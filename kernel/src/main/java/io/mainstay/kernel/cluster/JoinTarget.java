package io.mainstay.kernel.cluster;

/// An invitation as a node is started with it.
///
/// @param address of any member, `host:port`
/// @param token as [ClusterManager#invite] gave it
public record JoinTarget(String address, String token) {}
