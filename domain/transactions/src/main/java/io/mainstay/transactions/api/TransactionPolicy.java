package io.mainstay.transactions.api;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The timeouts, retry settings and headers of a global transaction. Times are in milliseconds.
///
/// @param timeoutMs counted from creation; 0 for none. On expiry, a prepared transaction is
///     aborted, a message's sender gets a check call, and an unfinished saga is rolled back. A
///     workflow is resumed, and its timeout counts from its last report
/// @param requestMs the timeout of one call
/// @param retryMs the backoff after the first call without a result; doubles with each retry
/// @param maxRetryMs the maximum backoff
/// @param parkAfterMs the time after which automatic retries of a call stop
/// @param retryLimit the maximum retries of a saga's action before the saga is rolled back; 0 for
///     no limit
/// @param delayMs the minimum time from a message's creation to its delivery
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

    /// Shared to save memory: most transactions have no headers, and tens of thousands are
    /// retained.
    private static final SortedMap<String, String> NO_HEADERS =
            Collections.unmodifiableSortedMap(new TreeMap<>());

    public static final TransactionPolicy DEFAULT =
            new TransactionPolicy(
                    35_000, 3_000, 10_000, 300_000, 86_400_000, 0, 0, new TreeMap<>());

    public TransactionPolicy {
        headers =
                headers.isEmpty()
                        ? NO_HEADERS
                        : Collections.unmodifiableSortedMap(new TreeMap<>(headers));
    }

    /// Returns a copy without a timeout, for a saga, which needs no decision by its owner.
    public TransactionPolicy withoutTimeout() {
        return new TransactionPolicy(
                0, requestMs, retryMs, maxRetryMs, parkAfterMs, retryLimit, delayMs, headers);
    }
}
