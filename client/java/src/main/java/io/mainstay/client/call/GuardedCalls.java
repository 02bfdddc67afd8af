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

/// Makes calls to services as the gateway makes them: again if that may help, not to one that fails all the time, and so many at once. Thread-safe.
///
/// ```java
/// GuardedCalls calls = new GuardedCalls(policies::of);
/// Answer answer = calls.call("orders", "GET", () -> http.get(balancer.pick("orders"), GuardedCalls.headers()), Answer::status);
/// ```
public final class GuardedCalls {

    /// One attempt; each should choose an instance anew.
    public interface Attempt<T> {
        T run() throws IOException;
    }

    private static final ThreadLocal<@Nullable GuardedCall> CURRENT_CALL = new ThreadLocal<>();
    private static final Logger LOG = LoggerFactory.getLogger(GuardedCalls.class);

    private final Function<String, CallPolicy> policies;
    private final @Nullable Executor executor;
    private final Map<String, CircuitBreakerBulkhead> states = new ConcurrentHashMap<>();

    /// Attempts run on the caller's thread, which waits as long as they take.
    ///
    /// @param policies by the name of a service; asked for each call, so a change holds at once
    public GuardedCalls(Function<String, CallPolicy> policies) {
        this(policies, null);
    }

    /// Attempts run on threads of their own and are left when their time is over: the caller goes
    /// on with a [CallTimeoutException]. A thread that hangs keeps its place among the calls to its
    /// service, so those never take more threads than the policy has places
    /// ([CircuitBreakerBulkhead#MAX_THREADS] where it says none).
    ///
    /// @param executor should make as many as are needed, as a cached pool does
    public GuardedCalls(Function<String, CallPolicy> policies, @Nullable Executor executor) {
        this.policies = policies;
        this.executor = executor;
    }

    public CallPolicy policy(String service) {
        return policies.apply(service);
    }

    /// Headers for the attempt that runs on this thread ([GuardedCall#headers]); none where none runs.
    public static Map<String, String> headers() {
        GuardedCall running = CURRENT_CALL.get();
        return running == null ? Map.of() : running.headers();
    }

    /// A place for one call, without a thread that waits for it.
    ///
    /// @param method of HTTP: whether the call may be repeated
    /// @param served request that the call is made for, [ServedRequest#current] or that of another thread
    /// @return to be closed; or it fails with a [CallRefusedException]. Who no longer wants it cancels it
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

    /// Blocks until there is an answer. The request that the calling thread serves bounds the call ([ServedRequest]).
    ///
    /// @param method of HTTP: whether the call may be repeated
    /// @param status of an answer: whether it is a failure, and worth another attempt
    /// @throws CallRefusedException if it was not made
    /// @throws IOException that of the last attempt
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

    /// The same, with what the policy has for times when the service has no answer ([CallPolicy#fallback]).
    ///
    /// @param fallback makes an answer of it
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

    private static GuardedCall awaitPermit(CompletableFuture<GuardedCall> permit) throws IOException {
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
