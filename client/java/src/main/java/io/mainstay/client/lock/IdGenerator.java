package io.mainstay.client.lock;

import io.mainstay.client.Credentials;
import io.mainstay.client.lock.CoordinationApiClient.Response;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Generates Snowflake ids: positive 63-bit numbers that increase with time and are unique in the
/// cluster. The node assigns this generator time spans of ten seconds. Within a span it generates
/// up to four million ids per second locally, even if the machine's clock jumps.
///
/// Thread-safe. [#next] blocks only when the span is exhausted or has expired and a new one
/// must be fetched.
///
/// ```
/// 0 | milliseconds since 2026 (41 bits) | worker (10 bits) | sequence (12 bits)
/// ```
public final class IdGenerator {

    private static final int SEQUENCE_BITS = 12;
    private static final int WORKER_BITS = 10;
    private static final long SPAN_MS = 10_000;

    private final CoordinationApiClient api;

    /// The millisecond and sequence of the latest id. Increases monotonically across spans.
    private final AtomicLong latest = new AtomicLong();

    private final AtomicBoolean prefetching = new AtomicBoolean();
    private volatile Span span = new Span(0, 0, 0, System.nanoTime());

    /// The following span, if it has been prefetched.
    private volatile @Nullable Span nextSpan;

    /// @param from milliseconds since 2026, inclusive; `until` is exclusive
    private record Span(long worker, long from, long until, long receivedNanos) {

        /// Ignores this machine's wall clock, by which every span could be over already.
        long nowMs() {
            return from + (System.nanoTime() - receivedNanos) / 1_000_000;
        }
    }

    private IdGenerator(CoordinationApiClient api) {
        this.api = api;
    }

    /// @param nodes admin API addresses, such as `http://localhost:8700`; the generator fails over
    ///     between them
    public static IdGenerator of(List<URI> nodes, Credentials credentials) {
        return new IdGenerator(new CoordinationApiClient(nodes, credentials));
    }

    /// Returns a new id.
    ///
    /// @throws LockException if a new span is needed and the node does not grant one
    public long next() {
        while (true) {
            Span current = span;
            long previous = latest.get();
            long candidate = Math.max(previous + 1, current.nowMs() << SEQUENCE_BITS);
            long ms = candidate >>> SEQUENCE_BITS;
            if (ms >= current.until) {
                advanceSpan(current);
                continue;
            }
            if (latest.compareAndSet(previous, candidate)) {
                if (current.until - ms < SPAN_MS / 2 && nextSpan == null) {
                    prefetchSpan();
                }
                return ms << (SEQUENCE_BITS + WORKER_BITS)
                        | current.worker << SEQUENCE_BITS
                        | (candidate & ((1 << SEQUENCE_BITS) - 1));
            }
        }
    }

    private void prefetchSpan() {
        if (prefetching.compareAndSet(false, true)) {
            CompletableFuture.runAsync(
                    () -> {
                        try {
                            nextSpan = fetchSpan();
                        } catch (LockException ignored) {
                            // The caller that needs the span fetches it again and gets the error.
                        } finally {
                            prefetching.set(false);
                        }
                    });
        }
    }

    private synchronized void advanceSpan(Span exhausted) {
        if (span == exhausted) {
            Span prefetched = nextSpan;
            nextSpan = null;
            span =
                    prefetched != null && prefetched.until > prefetched.nowMs()
                            ? prefetched
                            : fetchSpan();
        }
    }

    private Span fetchSpan() {
        try {
            Response response = api.callIdempotent("POST", "ids", "{\"spanMs\":" + SPAN_MS + "}");
            response.throwIfFailed();
            return new Span(
                    response.number("worker"),
                    response.number("fromMs"),
                    response.number("untilMs"),
                    System.nanoTime());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LockException("Interrupted while fetching an id span from the node");
        }
    }
}
