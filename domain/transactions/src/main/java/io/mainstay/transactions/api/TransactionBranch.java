package io.mainstay.transactions.api;

import io.mainstay.common.memory.HeapSize;

import java.util.List;

/// One service's part of a global transaction. Immutable.
///
/// @param id chosen by the caller, such as `01`; unique within a transaction
/// @param payload sent with each call, in base64 if the target accepts bytes; empty once the
///     transaction has ended
/// @param predecessors zero-based indexes of the branches that must complete before this one, and
///     that are rolled back after it
/// @param forward the action, confirm or commit
/// @param backward the compensation, cancel or rollback
public record TransactionBranch(
        String id,
        String payload,
        List<Integer> predecessors,
        BranchLeg forward,
        BranchLeg backward) {

    /// The id of the branch that represents a saga's engine; see [TransactionMode#STATE_MACHINE].
    public static final String ENGINE_ID = "-1";

    public TransactionBranch {
        predecessors = List.copyOf(predecessors);
    }

    /// Whether a branch at this address receives a binary payload instead of a string.
    public static boolean acceptsBytes(String address) {
        return address.startsWith("grpc://");
    }

    public TransactionBranch withLegs(BranchLeg newForward, BranchLeg newBackward) {
        return forward.equals(newForward) && backward.equals(newBackward)
                ? this
                : new TransactionBranch(id, payload, predecessors, newForward, newBackward);
    }

    public TransactionBranch withoutPayload() {
        return payload.isEmpty()
                ? this
                : new TransactionBranch(id, "", predecessors, forward, backward);
    }

    /// Estimates the heap.
    public long heapBytes() {
        return 64
                + 4L * predecessors.size()
                + HeapSize.of(id)
                + HeapSize.of(payload)
                + forward.heapBytes()
                + backward.heapBytes();
    }
}
