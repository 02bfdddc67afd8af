package io.mainstay.client.call;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// One call under its service's [CallPolicy] (timeouts, retries, bulkhead, circuit breaker and
/// fallback), for callers that run the attempts themselves. It holds one of the service's bulkhead
/// permits until it is closed.
///
/// ```java
/// long timeoutMs = call.begin();          // CallRefusedException if the circuit breaker is open
/// send(request, call.headers());
/// long backoffMs = call.answered(status); // or failed(); retry after this delay unless it is NO_MORE
/// ```
///
/// May be passed between threads, but not used concurrently.
public final class GuardedCall implements AutoCloseable {

    /// Returned instead of a backoff when there is no retry: the outcome of the last attempt is
    /// final.
    public static final long NO_MORE = -1;

    private static final long UNBOUNDED = Long.MAX_VALUE;

    private final String service;
    private final String method;
    private final CallPolicy policy;
    private final CircuitBreakerBulkhead state;
    private final ServedRequest served;
    private final long startNanos;

    /// One reference for the call, and one for each attempt's thread, because an abandoned attempt
    /// may hang.
    private final AtomicInteger refCount = new AtomicInteger(1);

    private final AtomicBoolean closed = new AtomicBoolean();

    private volatile int attempts;
    private volatile boolean trial;

    /// @param served the incoming request on whose behalf the call is made
    GuardedCall(
            String service,
            String method,
            CallPolicy policy,
            CircuitBreakerBulkhead state,
            ServedRequest served,
            long startNanos) {
        this.service = service;
        this.method = method;
        this.policy = policy;
        this.state = state;
        this.served = served;
        this.startNanos = startNanos;
    }

    public CallPolicy policy() {
        return policy;
    }

    /// Starts the next attempt.
    ///
    /// @return the max wait for the start of the response, in milliseconds; 0 for no limit
    /// @throws CallRefusedException if the circuit breaker is open, or the incoming request's
    ///     deadline has passed
    public long begin() throws CallRefusedException {
        if (served.leftMs() <= 0) {
            throw new CallRefusedException(
                    service + " was not called: the deadline of the incoming request has passed");
        }
        trial = state.admitAttempt(service, policy);
        attempts++;
        long remainingMs = remainingMs();
        long maxMs =
                policy.answerMs() == 0 ? remainingMs : Math.min(remainingMs, policy.answerMs());
        return maxMs == UNBOUNDED ? 0 : Math.max(1, maxMs);
    }

    /// Returns the time left for all remaining attempts, or [#UNBOUNDED].
    private long remainingMs() {
        return Math.min(
                served.leftMs(),
                policy.totalMs() == 0 ? UNBOUNDED : policy.totalMs() - elapsedMs());
    }

    /// Returns the headers to send with the current attempt: the time left until the deadline and,
    /// on a retry, the attempt number. They let the service skip work after the deadline, and stop
    /// it from retrying its own calls when this one is a retry.
    ///
    /// @return HTTP header values by name
    public Map<String, String> headers() {
        Map<String, String> headers = new LinkedHashMap<>();
        long remainingMs = remainingMs();
        if (remainingMs != UNBOUNDED) {
            headers.put(ServedRequest.TIME_LEFT, Long.toString(Math.max(1, remainingMs)));
        }
        int attemptNumber = Math.max(served.attempt(), attempts);
        if (attemptNumber > 1) {
            headers.put(ServedRequest.ATTEMPT, Integer.toString(attemptNumber));
        }
        return headers;
    }

    /// Records the response to the current attempt.
    ///
    /// @return the backoff before the next attempt in milliseconds, or [#NO_MORE]
    public long answered(int status) {
        recordOutcome(!policy.isFailure(status));
        return policy.isRetryable(status) ? nextRetryDelayMs() : NO_MORE;
    }

    /// Records that the current attempt got no response.
    ///
    /// @return the backoff before the next attempt in milliseconds, or [#NO_MORE]
    public long failed() {
        recordOutcome(false);
        return nextRetryDelayMs();
    }

    private void recordOutcome(boolean success) {
        state.recordOutcome(policy, success, trial);
        trial = false;
    }

    private long nextRetryDelayMs() {
        long pauseMs = policy.pauseMs(attempts);
        // If the incoming request is itself a retry, leave retrying to its sender: nested retries
        // would multiply.
        return served.attempt() > 1
                        || attempts > policy.retries()
                        || !policy.isRetryable(method)
                        || remainingMs() <= pauseMs
                        || !state.tryConsumeRetryBudget(policy)
                ? NO_MORE
                : pauseMs;
    }

    private long elapsedMs() {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }

    /// Keeps the bulkhead permit for an attempt's thread until that thread calls [#release], even
    /// if the call is closed first.
    void retain() {
        refCount.incrementAndGet();
    }

    void release() {
        if (refCount.decrementAndGet() == 0) {
            state.release(policy);
        }
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            if (trial) {
                // The outcome of the trial attempt is unknown.
                trial = false;
                state.cancelTrial();
            }
            release();
        }
    }
}
