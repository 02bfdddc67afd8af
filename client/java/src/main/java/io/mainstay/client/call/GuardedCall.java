package io.mainstay.client.call;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// One call under the policy of its service, for callers that make its attempts themselves. It has one of the service's places until it is closed.
///
/// ```java
/// long mostMs = call.begin();              // CallRefusedException: the service is left alone
/// send(request, call.headers());
/// long pauseMs = call.answered(status);    // or failed(): once more after that time, unless it is NO_MORE
/// ```
///
/// One thread after the other may use it.
public final class GuardedCall implements AutoCloseable {

    /// What came of the last attempt counts.
    public static final long NO_MORE = -1;

    private static final long UNBOUNDED = Long.MAX_VALUE;

    private final String service;
    private final String method;
    private final CallPolicy policy;
    private final CircuitBreakerBulkhead state;
    private final ServedRequest served;
    private final long startNanos;

    /// The call itself, and threads of its attempts: one that was left may hang.
    private final AtomicInteger refCount = new AtomicInteger(1);

    private final AtomicBoolean closed = new AtomicBoolean();

    private volatile int attempts;
    private volatile boolean trial;

    /// @param served request that the call is made for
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

    /// Another attempt begins.
    ///
    /// @return how long it may take until its answer begins, in milliseconds; 0: for ever
    /// @throws CallRefusedException if the service is left alone, or nobody waits for the answer any more
    public long begin() throws CallRefusedException {
        if (served.leftMs() <= 0) {
            throw new CallRefusedException(
                    service + " was not called: the deadline of the incoming request has passed");
        }
        trial = state.admitAttempt(service, policy);
        attempts++;
        long remainingMs = remainingMs();
        long maxMs = policy.answerMs() == 0 ? remainingMs : Math.min(remainingMs, policy.answerMs());
        return maxMs == UNBOUNDED ? 0 : Math.max(1, maxMs);
    }

    /// For all that is still to come; [#UNBOUNDED]: nothing bounds it.
    private long remainingMs() {
        return Math.min(
                served.leftMs(), policy.totalMs() == 0 ? UNBOUNDED : policy.totalMs() - elapsedMs());
    }

    /// What the service must be told with the present attempt: how long there is somebody who waits, and whether the request comes again. So it does not work for nobody, and does not
    /// repeat its own calls where this one is repeated.
    ///
    /// @return headers of HTTP by their names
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

    /// @return milliseconds until the next attempt, or [#NO_MORE]
    public long answered(int status) {
        recordOutcome(!policy.isFailure(status));
        return policy.isRetryable(status) ? nextRetryDelayMs() : NO_MORE;
    }

    /// No answer came.
    ///
    /// @return milliseconds until the next attempt, or [#NO_MORE]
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
        // Whoever has sent the served request again will do so once more: retries in a row would
        // multiply.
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

    /// A thread works for the call: the place is taken until it calls [#release], also if the call has been closed.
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
                // Nobody knows how the attempt has ended.
                trial = false;
                state.cancelTrial();
            }
            release();
        }
    }
}
