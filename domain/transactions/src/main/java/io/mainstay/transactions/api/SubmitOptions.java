package io.mainstay.transactions.api;

/// The options that a submit (the request to execute a global transaction) sets explicitly, where
/// [TransactionPolicy] cannot distinguish them from a default.
///
/// dtm's clients send their options again with the submit, and an application may have changed them
/// since the prepare, the earlier request that created the transaction. Headers and a delay count
/// as set when they are not empty.
public record SubmitOptions(boolean hasRequestTimeout, boolean hasRetryInterval) {

    public static final SubmitOptions NONE = new SubmitOptions(false, false);

    /// Returns whether a submit with this policy could change a prepared transaction.
    public boolean setsAnyOf(TransactionPolicy submitted) {
        return hasRequestTimeout
                || hasRetryInterval
                || submitted.delayMs() > 0
                || !submitted.headers().isEmpty();
    }

    /// Returns the policy of a prepared transaction after its submit. A delay set by the prepare is
    /// kept; one set only by the submit counts from the submit.
    ///
    /// @param ageMs the time since the prepare
    public TransactionPolicy merge(
            TransactionPolicy prepared, TransactionPolicy submitted, long ageMs) {
        boolean addsDelay = prepared.delayMs() == 0 && submitted.delayMs() > 0;
        TransactionPolicy retry = hasRetryInterval ? submitted : prepared;
        return new TransactionPolicy(
                prepared.timeoutMs(),
                hasRequestTimeout ? submitted.requestMs() : prepared.requestMs(),
                retry.retryMs(),
                retry.maxRetryMs(),
                prepared.parkAfterMs(),
                prepared.retryLimit(),
                addsDelay ? ageMs + submitted.delayMs() : prepared.delayMs(),
                submitted.headers().isEmpty() ? prepared.headers() : submitted.headers());
    }
}
