package io.mainstay.transactions.api;

import io.mainstay.messaging.message.HandoffId;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;

/// A call to a branch (one service's part of a global transaction), requested by the state machine.
///
/// @param namespace the namespace of the transaction, in which the target is resolved
/// @param gid the gid as the client knows it
/// @param number the transaction's number in its raft group
/// @param branch the branch id; `00` for [BranchOperation#CHECK]
/// @param payload the branch's payload; for a workflow's [BranchOperation#CHECK], the data that the
///     workflow was started with
/// @param leg the number of the transaction's leg, which identifies the call in its result
/// @param attempt starts at 1
/// @param requestMs the call's timeout
/// @param handoffId the deduplication id of a [publish][#isPublish], the same in each attempt;
///     `null` until it is logged
public record BranchCall(
        String namespace,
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
        long requestMs,
        @Nullable HandoffId handoffId) {

    /// Whether the call publishes the branch's message to queues.
    public boolean isPublish() {
        return op != BranchOperation.CHECK && QueueAddress.isQueueAddress(target);
    }

    public BranchCall withHandoffId(HandoffId id) {
        return new BranchCall(
                namespace, gid, number, mode, branch, op, target, payload, headers, leg, attempt,
                requestMs, id);
    }
}
