package io.mainstay.transactions.api;

import io.mainstay.common.Result;

/// Rejects a change that the transaction's state does not allow. A retry will not help.
public record TransactionConflict(GlobalTransaction transaction) implements Result.Reason {
    @Override
    public Result.Kind kind() {
        return Result.Kind.CONFLICT;
    }

    @Override
    public String code() {
        return kind().code();
    }
}
