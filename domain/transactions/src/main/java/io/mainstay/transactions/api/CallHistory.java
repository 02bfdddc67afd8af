package io.mainstay.transactions.api;

import io.mainstay.common.codec.Encoded;

import java.util.List;

/// The details of a transaction's calls, as far as a replica still has them.
///
/// @param branches the branches with their payloads; empty if those are no longer retained
/// @param attempts the calls that did not succeed, oldest first
@Encoded
public record CallHistory(List<TransactionBranch> branches, List<Attempt> attempts) {

    /// A call that failed or had no result.
    ///
    /// @param operation the name of a [BranchOperation], in lower case
    /// @param number starts at 1 for each branch and operation
    /// @param atMs the Unix time at which it ended
    public record Attempt(String branch, String operation, int number, long atMs, String problem) {}
}
