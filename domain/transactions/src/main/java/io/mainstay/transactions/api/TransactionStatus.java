package io.mainstay.transactions.api;

import io.mainstay.common.NumberedEnum;

/// The lifecycle status of a global transaction. The numbers are persisted and must never be
/// reused.
///
/// ```
/// PREPARED ──► SUBMITTED ──► SUCCEEDED
///     │            │ a saga whose action fails
///     └────────────┴──► ABORTING ──► FAILED
/// ```
/// An aborted message goes directly from `PREPARED` to `FAILED`, because no branch was called yet.
/// A workflow goes directly from `PREPARED` to the final status that its application reports.
public enum TransactionStatus implements NumberedEnum {
    /// Its owner has not decided to commit or abort yet.
    PREPARED(1),
    /// Decided to commit: the branches are being completed.
    SUBMITTED(2),
    /// Decided to abort: the branches are being rolled back.
    ABORTING(3),
    SUCCEEDED(4),
    FAILED(5);

    private final int number;

    TransactionStatus(int number) {
        this.number = number;
    }

    @Override
    public int number() {
        return number;
    }

    /// Whether the status can no longer change.
    public boolean isFinal() {
        return this == SUCCEEDED || this == FAILED;
    }
}
