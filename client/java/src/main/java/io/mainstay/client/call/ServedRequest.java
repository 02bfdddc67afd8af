package io.mainstay.client.call;

import org.jspecify.annotations.Nullable;

import java.util.function.UnaryOperator;

/// The deadline and attempt number of an incoming request. They limit the outgoing calls that this
/// process makes on the request's behalf.
///
/// ```java
/// try (ServedRequest.Scope scope = ServedRequest.of(exchange.getRequestHeaders()::getFirst).serve()) {
///     handle(exchange); // GuardedCalls on this thread respect the deadline
/// }
/// ```
///
/// The deadline is relative to the moment at which the request is read, so clock skew between
/// machines does not matter. Immutable.
public final class ServedRequest {

    /// The header that carries the time left until the caller's deadline, in milliseconds.
    public static final String TIME_LEFT = "X-Time-Left-Ms";

    /// The header that carries the attempt number; absent on the first attempt.
    public static final String ATTEMPT = "X-Attempt";

    /// No incoming request, or one without a deadline and an attempt number.
    public static final ServedRequest NONE = new ServedRequest(0, 0, 1);

    private static final ThreadLocal<ServedRequest> CURRENT = ThreadLocal.withInitial(() -> NONE);

    private final long receivedNanos;
    private final long maxMs;
    private final int attempt;

    /// Restores the thread's previous request when closed. Must be closed by the thread that called
    /// [#serve].
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    private ServedRequest(long receivedNanos, long maxMs, int attempt) {
        this.receivedNanos = receivedNanos;
        this.maxMs = maxMs;
        this.attempt = attempt;
    }

    /// Reads the deadline and the attempt number from the headers. Call it as soon as the request
    /// arrives. Non-numeric values are ignored.
    ///
    /// @param headers returns a header's value by name, or `null` if it is absent
    public static ServedRequest of(UnaryOperator<@Nullable String> headers) {
        int maxMs = parseOrZero(headers.apply(TIME_LEFT));
        int attempt = parseOrZero(headers.apply(ATTEMPT));
        return maxMs == 0 && attempt <= 1
                ? NONE
                : new ServedRequest(System.nanoTime(), maxMs, Math.max(1, attempt));
    }

    private static int parseOrZero(@Nullable String text) {
        return text != null && text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
    }

    /// Returns the request that this thread is serving, or [#NONE].
    public static ServedRequest current() {
        return CURRENT.get();
    }

    /// Makes this the current request of the calling thread until the scope is closed.
    public Scope serve() {
        ServedRequest previous = CURRENT.get();
        CURRENT.set(this);
        return () -> {
            if (previous == NONE) {
                CURRENT.remove();
            } else {
                CURRENT.set(previous);
            }
        };
    }

    /// Returns the milliseconds left until the caller's deadline: [Long#MAX_VALUE] if there is no
    /// deadline, and 0 or less if it has passed.
    public long leftMs() {
        return maxMs == 0
                ? Long.MAX_VALUE
                : maxMs - (System.nanoTime() - receivedNanos) / 1_000_000;
    }

    /// Returns the attempt number, starting at 1. It includes retries by any upstream caller.
    public int attempt() {
        return attempt;
    }
}
