package io.mainstay.kernel.cluster;

/// The member address and join token that a node is started with.
///
/// @param address the `host:port` of any member
/// @param token the result of [ClusterManager#invite]
public record JoinTarget(String address, String token) {}
