package io.mainstay.transactions.client;

/// A mismatch between the calls that a service has recorded in its database (its [Barrier] rows)
/// and the node's log of distributed transactions.
///
/// @param gid the global transaction id
/// @param branch the id of the service's branch
/// @param what a description of the mismatch
public record Discrepancy(String gid, String branch, String what) {}
