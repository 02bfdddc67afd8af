package io.mainstay.transactions.api;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// How patient a global transaction is. Times are milliseconds.
///
/// @param timeoutMs since its creation: a prepared transaction is aborted then (a message: its
///     sender is asked; a workflow: its program is asked to go on, so long after the last word of
///     it), a saga that has not succeeded is undone; 0: never
/// @param requestMs longest time of one call
/// @param retryMs pause after the first call without a result; each further one takes twice as long
/// @param maxRetryMs no pause is longer
/// @param parkAfterMs automatic tries of a call end after so long
/// @param retryLimit tries after the first one of a saga's action; without a result the saga is
///     undone then; 0: no such limit
/// @param delayMs a message is sent so long after its creation at the earliest
/// @param headers sent with each call
public record TransactionPolicy(
        long timeoutMs,
        long requestMs,
        long retryMs,
        long maxRetryMs,
        long parkAfterMs,
        int retryLimit,
        long delayMs,
        SortedMap<String, String> headers) {

    /// Of most transactions, which are kept by the ten thousand.
    private static final SortedMap<String, String> NO_HEADERS =
            Collections.unmodifiableSortedMap(new TreeMap<>());

    public static final TransactionPolicy DEFAULT =
            new TransactionPolicy(35_000, 3_000, 10_000, 300_000, 86_400_000, 0, 0, new TreeMap<>());

    public TransactionPolicy {
        headers =
                headers.isEmpty()
                        ? NO_HEADERS
                        : Collections.unmodifiableSortedMap(new TreeMap<>(headers));
    }

    /// For a saga, which ends by itself.
    public TransactionPolicy withoutTimeout() {
        return new TransactionPolicy(
                0, requestMs, retryMs, maxRetryMs, parkAfterMs, retryLimit, delayMs, headers);
    }
}
