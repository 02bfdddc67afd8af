package io.mainstay.client.call;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/// Calls services with the same retries, circuit breaker and bulkhead as the gateway. Thread-safe.
///
/// ```java
/// GuardedCalls calls = new GuardedCalls(policies::of);
/// Response response = calls.call("orders", "GET", () -> http.get(balancer.pick("orders"), GuardedCalls.headers()), Response::status);
/// ```
public final class GuardedCalls {

    /// One attempt of a call. Each attempt should pick an instance again.
    public interface Attempt<T> {
        T run() throws IOException;
    }

    private static final ThreadLocal<@Nullable GuardedCall> CURRENT_CALL = new ThreadLocal<>();
    private static final Logger LOG = LoggerFactory.getLogger(GuardedCalls.class);

    private final Function<String, CallPolicy> policies;
    private final @Nullable Executor executor;
    private final Map<String, CircuitBreakerBulkhead> states = new ConcurrentHashMap<>();

    /// Runs attempts on the caller's thread, which blocks for as long as they take.
    ///
    /// @param policies returns the policy for a service name; invoked for every call, so changes
    ///     apply immediately
    public GuardedCalls(Function<String, CallPolicy> policies) {
        this(policies, null);
    }

    /// Runs attempts on separate threads. When an attempt times out, it is abandoned and the caller
    /// gets a [CallTimeoutException]. A hung thread keeps its bulkhead permit, so calls to a
    /// service never use more threads than the policy has permits
    /// ([CircuitBreakerBulkhead#MAX_THREADS] if it sets no limit).
    ///
    /// @param executor should create threads on demand, like a cached thread pool
    public GuardedCalls(Function<String, CallPolicy> policies, @Nullable Executor executor) {
        this.policies = policies;
        this.executor = executor;
    }

    public CallPolicy policy(String service) {
        return policies.apply(service);
    }

    /// Returns the headers for the attempt running on this thread (see [GuardedCall#headers]), or
    /// an empty map if there is none.
    public static Map<String, String> headers() {
        GuardedCall running = CURRENT_CALL.get();
        return running == null ? Map.of() : running.headers();
    }

    /// Acquires a bulkhead permit for one call, without blocking a thread.
    ///
    /// @param method the HTTP method, which determines whether the call may be retried
    /// @param served the incoming request on whose behalf the call is made:
    ///     [ServedRequest#current], or one from another thread
    /// @return the call, which must be closed. The future fails with [CallRefusedException] if no
    ///     permit is available. Cancel it to stop waiting
    public CompletableFuture<GuardedCall> enter(
            String service, String method, ServedRequest served) {
        CallPolicy policy = policies.apply(service);
        CircuitBreakerBulkhead state =
                states.computeIfAbsent(
                        service.toLowerCase(Locale.ROOT),
                        name -> new CircuitBreakerBulkhead(executor != null));
        long startNanos = System.nanoTime();
        return state.acquire(
                service,
                policy,
                () -> new GuardedCall(service, method, policy, state, served, startNanos));
    }

    private static <T> T run(Attempt<T> attempt, GuardedCall call) throws IOException {
        CURRENT_CALL.set(call);
        try {
            return attempt.run();
        } finally {
            CURRENT_CALL.remove();
        }
    }

    /// Makes a call and blocks until it completes. The deadline of the incoming request on the
    /// calling thread also applies (see [ServedRequest]).
    ///
    /// @param method the HTTP method, which determines whether the call may be retried
    /// @param status extracts the HTTP status of a response, which determines whether it is a
    ///     failure and is retried
    /// @throws CallRefusedException if the call was rejected without being sent
    /// @throws IOException the failure of the last attempt
    public <T> T call(String service, String method, Attempt<T> attempt, ToIntFunction<T> status)
            throws IOException {
        try (GuardedCall call = awaitPermit(enter(service, method, ServedRequest.current()))) {
            while (true) {
                long maxMs = call.begin();
                long pauseMs;
                try {
                    T response =
                            executor == null
                                    ? run(attempt, call)
                                    : AbandonableAttempt.run(
                                            () -> run(attempt, call),
                                            service,
                                            maxMs,
                                            call,
                                            executor);
                    pauseMs = call.answered(status.applyAsInt(response));
                    if (pauseMs == GuardedCall.NO_MORE) {
                        return response;
                    }
                    AbandonableAttempt.closeQuietly(response);
                } catch (IOException failed) {
                    pauseMs = call.failed();
                    if (pauseMs == GuardedCall.NO_MORE) {
                        throw failed;
                    }
                }
                sleep(pauseMs);
            }
        }
    }

    /// Makes a call like the other overload, but returns the policy's fallback if the call fails
    /// (see [CallPolicy#fallback]).
    ///
    /// @param fallback converts the policy's fallback to a response
    public <T> T call(
            String service,
            String method,
            Attempt<T> attempt,
            ToIntFunction<T> status,
            Function<CallPolicy.Fallback, T> fallback)
            throws IOException {
        CallPolicy policy = policy(service);
        CallPolicy.Fallback configured = policy.fallback();
        if (configured == null) {
            return call(service, method, attempt, status);
        }
        try {
            T response = call(service, method, attempt, status);
            if (!policy.isFailure(status.applyAsInt(response))) {
                return response;
            }
            AbandonableAttempt.closeQuietly(response);
        } catch (IOException failed) {
            LOG.debug("Call to {} failed; returning its fallback", service, failed);
        }
        return fallback.apply(configured);
    }

    private static GuardedCall awaitPermit(CompletableFuture<GuardedCall> permit)
            throws IOException {
        try {
            return permit.get();
        } catch (InterruptedException interruption) {
            if (!permit.cancel(false)) {
                permit.thenAccept(GuardedCall::close);
            }
            throw interrupted(interruption);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof CallRefusedException exception
                    ? exception
                    : new IOException(e.getCause());
        }
    }

    private static void sleep(long ms) throws IOException {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException interruption) {
            throw interrupted(interruption);
        }
    }

    static InterruptedIOException interrupted(InterruptedException interruption) {
        Thread.currentThread().interrupt();
        InterruptedIOException exception = new InterruptedIOException("Interrupted during a call");
        exception.initCause(interruption);
        return exception;
    }
}
