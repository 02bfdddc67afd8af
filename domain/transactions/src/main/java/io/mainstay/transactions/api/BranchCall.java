package io.mainstay.transactions.api;

import java.util.SortedMap;

/// A call that the log has asked for.
///
/// @param number of the transaction in its raft group
/// @param branch the branch's id; `00` for [BranchOperation#CHECK]
/// @param payload of the branch; of [BranchOperation#CHECK] for a workflow: what its program noted
///     at the beginning
/// @param leg which leg of the transaction it is, for the answer
/// @param attempt from 1 on
/// @param requestMs longest time that it may take
public record BranchCall(
        String gid,
        long number,
        TransactionMode mode,
        String branch,
        BranchOperation op,
        String target,
        String payload,
        SortedMap<String, String> headers,
        int leg,
        int attempt,
        long requestMs) {}
