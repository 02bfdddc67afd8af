package io.mainstay.head.http.transactions;

import io.mainstay.transactions.api.TransactionBranch;

/// The payload of a branch's calls.
record BranchPayloadJson(String branch, String payload, String encoding) {

    static BranchPayloadJson of(TransactionBranch branch) {
        boolean isBinary =
                TransactionBranch.acceptsBytes(branch.forward().target())
                        || TransactionBranch.acceptsBytes(branch.backward().target());
        return new BranchPayloadJson(branch.id(), branch.payload(), isBinary ? "base64" : "text");
    }
}
