package io.mainstay.transactions.api;

/// The log of transactions and a service do not agree.
///
/// @param service as it named itself
/// @param description a sentence for people
public record TransactionDiscrepancy(String service, String gid, String branch, String description) {}
