package io.mainstay.transactions.api;

import java.util.List;

/// One service's part of a global transaction. Immutable.
///
/// @param id as its caller made it, as `01`; one branch has it in a transaction
/// @param payload what is sent with each call, in base64 if its address takes bytes; empty once the
///     transaction has ended
/// @param predecessors places of branches in front of which this one is not completed, and behind
///     which it is undone; from 0
/// @param forward action, confirm or commit
/// @param backward compensation, cancel or rollback
public record TransactionBranch(String id, String payload, List<Integer> predecessors, BranchLeg forward, BranchLeg backward) {

    /// The id of the branch that stands for a saga's engine; see [TransactionMode#STATE_MACHINE].
    public static final String ENGINE_ID = "-1";

    public TransactionBranch {
        predecessors = List.copyOf(predecessors);
    }

    /// Whether a branch at this address is sent bytes, not a text.
    public static boolean acceptsBytes(String address) {
        return address.startsWith("grpc://");
    }

    public TransactionBranch withLegs(BranchLeg newForward, BranchLeg newBackward) {
        return forward.equals(newForward) && backward.equals(newBackward)
                ? this
                : new TransactionBranch(id, payload, predecessors, newForward, newBackward);
    }

    public TransactionBranch withoutPayload() {
        return payload.isEmpty() ? this : new TransactionBranch(id, "", predecessors, forward, backward);
    }
}
