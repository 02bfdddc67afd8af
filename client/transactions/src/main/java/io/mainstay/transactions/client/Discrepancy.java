package io.mainstay.transactions.client;

/// A mismatch between a service's barrier rows and the node's transaction log.
///
/// @param gid the global transaction id
/// @param branch the id of the service's branch
/// @param what a description of the mismatch
public record Discrepancy(String gid, String branch, String what) {}
