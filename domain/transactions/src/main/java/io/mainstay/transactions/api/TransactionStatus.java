package io.mainstay.transactions.api;

/// Where a global transaction is. Numbers are on disk and are never used again.
///
/// ```
/// PREPARED ──► SUBMITTED ──► SUCCEEDED
///     │            │ a saga whose action fails
///     └────────────┴──► ABORTING ──► FAILED
/// ```
/// A message that is not to be sent goes from `PREPARED` to `FAILED` at once: nobody was called yet. A workflow goes from `PREPARED` to its end, as its program says.
public enum TransactionStatus {
    /// Its owner still decides.
    PREPARED(1),
    /// Decided: its branches are being completed.
    SUBMITTED(2),
    /// Decided: its branches are being undone.
    ABORTING(3),
    SUCCEEDED(4),
    FAILED(5);

    private final int number;

    TransactionStatus(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    /// Whether nothing changes any more.
    public boolean isFinal() {
        return this == SUCCEEDED || this == FAILED;
    }
}
