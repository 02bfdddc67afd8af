package io.mainstay.head.http.transactions;

/// A difference between the transaction log and the state that a service reported.
///
/// @param what a description of the difference
record DiscrepancyJson(String service, String gid, String branch, String what) {}
