package io.mainstay.client.call;

import org.jspecify.annotations.Nullable;

import java.util.function.UnaryOperator;

/// A request that this process answers, as far as it bounds the calls which are made for it: how long its caller still waits, and whether it was sent before.
///
/// ```java
/// try (ServedRequest.Scope scope = ServedRequest.of(exchange.getRequestHeaders()::getFirst).serve()) {
///     answer(exchange); // calls of GuardedCalls on this thread are bounded
/// }
/// ```
///
/// Times count from the moment at which the request is read: no clocks are compared. Immutable.
public final class ServedRequest {

    /// Header with the milliseconds for which the caller still waits.
    public static final String TIME_LEFT = "X-Time-Left-Ms";

    /// Header with the number of times that a request was sent; absent on the first one.
    public static final String ATTEMPT = "X-Attempt";

    /// Nobody waits, or the caller has said nothing.
    public static final ServedRequest NONE = new ServedRequest(0, 0, 1);

    private static final ThreadLocal<ServedRequest> CURRENT = ThreadLocal.withInitial(() -> NONE);

    private final long receivedNanos;
    private final long maxMs;
    private final int attempt;

    /// Ends what [#serve] has begun. To be closed by the same thread.
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    private ServedRequest(long receivedNanos, long maxMs, int attempt) {
        this.receivedNanos = receivedNanos;
        this.maxMs = maxMs;
        this.attempt = attempt;
    }

    /// Reads what the caller says, at the moment at which its request has come. What is no number counts as not said.
    ///
    /// @param headers value of a header by its name, `null` if it is absent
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

    /// The request that this thread serves; [#NONE]: it serves none.
    public static ServedRequest current() {
        return CURRENT.get();
    }

    /// From now on this thread serves the request, until the scope is closed.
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

    /// How long the caller still waits, in milliseconds; [Long#MAX_VALUE]: it did not say; 0 and less: no more.
    public long leftMs() {
        return maxMs == 0 ? Long.MAX_VALUE : maxMs - (System.nanoTime() - receivedNanos) / 1_000_000;
    }

    /// How often the request was sent, by whoever sent it again; 1: once.
    public int attempt() {
        return attempt;
    }
}
