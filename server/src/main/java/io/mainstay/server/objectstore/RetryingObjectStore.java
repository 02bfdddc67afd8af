package io.mainstay.server.objectstore;

import io.mainstay.platform.Clock;
import io.mainstay.platform.ObjectStore;
import io.mainstay.platform.Platform;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Retries failed requests with exponential backoff and jitter. For work that one failure would
/// discard, such as a backup. Its writes must be repeatable.
///
/// @param sleeper waits between the attempts
public record RetryingObjectStore(
        ObjectStore store, Clock clock, RandomGenerator random, Sleeper sleeper)
        implements ObjectStore {

    /// No attempt starts later than this after the first.
    static final Duration RETRY_PERIOD = Duration.ofMinutes(2);

    private static final long FIRST_BACKOFF_MS = 100;
    private static final long MAX_BACKOFF_MS = 10_000;

    public interface Sleeper {
        void sleep(long ms) throws InterruptedException;
    }

    private interface Request<T> {
        T send() throws IOException;
    }

    public static RetryingObjectStore of(ObjectStore store, Platform platform) {
        return new RetryingObjectStore(
                store, platform.clock(), platform.random(), TimeUnit.MILLISECONDS::sleep);
    }

    private <T> T retry(Request<T> request) throws IOException {
        long deadline = clock.nanoTime() + RETRY_PERIOD.toNanos();
        for (long backoffMs = FIRST_BACKOFF_MS;
                ;
                backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS)) {
            try {
                return request.send();
            } catch (MissingObjectException | RejectedException e) {
                throw e;
            } catch (IOException e) {
                if (clock.nanoTime() - deadline >= 0 || !tryWait(backoffMs)) {
                    throw e;
                }
            }
        }
    }

    private boolean tryWait(long backoffMs) {
        try {
            sleeper.sleep(backoffMs / 2 + random.nextLong(backoffMs / 2));
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        retry(
                () -> {
                    store.put(key, content);
                    return key;
                });
    }

    @Override
    public byte[] get(String key, long position, int length) throws IOException {
        return retry(() -> store.get(key, position, length));
    }

    @Override
    public void delete(String key) throws IOException {
        retry(
                () -> {
                    store.delete(key);
                    return key;
                });
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return retry(() -> store.list(prefix));
    }

    @Override
    public List<String> listAfter(String prefix, String after) throws IOException {
        return retry(() -> store.listAfter(prefix, after));
    }
}
