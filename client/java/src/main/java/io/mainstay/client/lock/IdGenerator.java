package io.mainstay.client.lock;

import io.mainstay.client.Credentials;
import io.mainstay.client.lock.CoordinationApiClient.Response;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Makes ids that rise with time and that nobody else in the cluster ever gets: positive, of 63
/// bits. The node gives this generator stretches of ten seconds; within one it makes up to four
/// million ids a second by itself, whatever the machine's clock does.
///
/// Thread-safe. [#nextSpan] blocks only when a stretch is used up or long past and the node has to
/// be asked.
///
/// ```
/// 0 | milliseconds since 2026 (41 bits) | worker (10 bits) | number (12 bits)
/// ```
public final class IdGenerator {

    private static final long EPOCH_MS = 1_767_225_600_000L;
    private static final int SEQUENCE_BITS = 12;
    private static final int WORKER_BITS = 10;
    private static final long SPAN_MS = 10_000;
    private static final int MAX_RETRIES = 20;
    private static final long RETRY_BACKOFF_MS = 250;

    private final CoordinationApiClient api;

    /// The millisecond and number of the latest id; it only rises, over all stretches.
    private final AtomicLong latest = new AtomicLong();

    private final AtomicBoolean prefetching = new AtomicBoolean();
    private volatile Span span = new Span(0, 0, 0);

    /// The one behind it, if it came early.
    private volatile @Nullable Span nextSpan;

    /// @param from milliseconds since 2026; `until` is behind the last
    private record Span(long worker, long from, long until) {}

    private IdGenerator(CoordinationApiClient api) {
        this.api = api;
    }

    /// @param nodes addresses of the admin API, `http://localhost:8700`; where one is silent another is asked
    public static IdGenerator of(List<URI> nodes, Credentials credentials) {
        return new IdGenerator(new CoordinationApiClient(nodes, credentials));
    }

    /// @throws LockException if a stretch is needed and the node gives none
    public long next() {
        while (true) {
            Span current = span;
            long now = System.currentTimeMillis() - EPOCH_MS;
            long previous = latest.get();
            long candidate = Math.max(previous + 1, Math.max(now, current.from) << SEQUENCE_BITS);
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
                            // Whoever needs it asks again, and tells.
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
            long now = System.currentTimeMillis() - EPOCH_MS;
            span = prefetched != null && prefetched.until > now ? prefetched : fetchSpan();
        }
    }

    private Span fetchSpan() {
        for (int retriesLeft = MAX_RETRIES; ; retriesLeft--) {
            try {
                Response response = api.call("POST", "ids", "{\"spanMs\":" + SPAN_MS + "}");
                if (!response.isRetryable() || retriesLeft == 0) {
                    response.throwIfFailed();
                    return new Span(
                            response.number("worker"),
                            response.number("fromMs"),
                            response.number("untilMs"));
                }
                Thread.sleep(RETRY_BACKOFF_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new LockException("Interrupted while fetching an id span from the node");
            }
        }
    }
}
