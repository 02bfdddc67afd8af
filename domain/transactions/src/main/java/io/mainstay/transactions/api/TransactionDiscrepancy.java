package io.mainstay.transactions.api;

import io.mainstay.common.codec.Encoded;

/// A mismatch between the transaction log and a service's own records.
///
/// @param service the name that the service gave in its report
/// @param description a human-readable explanation
@Encoded
public record TransactionDiscrepancy(
        String service, String gid, String branch, String description) {}
