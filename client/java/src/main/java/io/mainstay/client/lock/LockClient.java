package io.mainstay.client.lock;

import com.google.gson.JsonElement;

import io.mainstay.client.Credentials;
import io.mainstay.client.lock.CoordinationApiClient.Response;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/// Acquires distributed locks for this process. All locks belong to one session, which a background
/// thread keeps alive with heartbeats. If the session times out, the node releases its locks, and
/// each [HeldLock] reports the loss no later than another client can acquire it.
///
/// Thread-safe. Calls block and are suitable for virtual threads. Locks are not reentrant: a thread
/// that requests a lock it already holds waits for itself.
///
/// ```java
/// try (LockClient locks = LockClient.of(URI.create("http://localhost:8700"), Credentials.NONE);
///         HeldLock lock = locks.lock("nightly-report")) {
///     store.write(report, lock.token());
/// }
/// ```
public final class LockClient implements AutoCloseable {

    /// The number of permits of a plain lock; an exclusive holder takes all of them.
    private static final int ALL_PERMITS = Integer.MAX_VALUE;

    /// A longer wait is split into several requests.
    private static final long MAX_WAIT_PER_REQUEST_MS = 20_000;

    private static final long FOREVER_MS = Long.MAX_VALUE / 4_000_000;
    private static final long RETRY_BACKOFF_MS = 200;

    /// These keep a request below the node's 1 MiB, even if every character is escaped.
    private static final int MAX_FILTER_KEYS = 10_000;

    private static final int MAX_FILTER_CHARS = 150_000;

    private static final Duration DEFAULT_SESSION_TIMEOUT = Duration.ofSeconds(15);

    private final CoordinationApiClient api;
    private final Duration sessionTimeout;

    /// Guarded by this.
    private @Nullable LockSession session;

    private boolean closed;

    private LockClient(CoordinationApiClient api, Duration sessionTimeout) {
        this.api = api;
        this.sessionTimeout = sessionTimeout;
    }

    /// @param node the address of the node's admin API, such as `http://localhost:8700`
    public static LockClient of(URI node, Credentials credentials) {
        return of(node, credentials, DEFAULT_SESSION_TIMEOUT);
    }

    /// @param session the session timeout: the node releases the locks after this long without a
    ///     heartbeat. The node limits it to its allowed range
    public static LockClient of(URI node, Credentials credentials, Duration session) {
        return of(List.of(node), credentials, session);
    }

    /// @param nodes nodes of one cluster; the client fails over between them and keeps its locks
    /// @param session the session timeout
    public static LockClient of(List<URI> nodes, Credentials credentials, Duration session) {
        return new LockClient(new CoordinationApiClient(nodes, credentials), session);
    }

    /// Acquires the exclusive lock, waiting as long as necessary.
    ///
    /// @throws LockException if the node rejects the request, or the session expires during the
    ///     wait
    public HeldLock lock(String name) throws InterruptedException {
        return take(name, ALL_PERMITS, ALL_PERMITS, FOREVER_MS)
                .orElseThrow(() -> new LockException("Lock " + name + " was not acquired"));
    }

    /// Tries to acquire the exclusive lock.
    ///
    /// @param wait the max wait; zero does not wait
    /// @return empty if the wait timed out
    public Optional<HeldLock> tryLock(String name, Duration wait) throws InterruptedException {
        return take(name, ALL_PERMITS, ALL_PERMITS, wait.toMillis());
    }

    /// Tries to acquire the lock in shared mode. Shared holders exclude only exclusive holders (see
    /// [#lock]).
    public Optional<HeldLock> tryShare(String name, Duration wait) throws InterruptedException {
        return take(name, 1, ALL_PERMITS, wait.toMillis());
    }

    /// Tries to acquire permits of a semaphore.
    ///
    /// @param of the total number of permits; all clients must pass the same value
    public Optional<HeldLock> tryPermits(String name, int permits, int of, Duration wait)
            throws InterruptedException {
        return take(name, permits, of, wait.toMillis());
    }

    /// Waits at a barrier until `size` parties have arrived. The barrier can be reused once all
    /// parties have closed their handles.
    ///
    /// @param size the number of parties; all clients must pass the same value
    /// @return empty if too few parties arrived in time
    public Optional<HeldLock> tryBarrier(String barrier, int size, Duration wait)
            throws InterruptedException {
        return take("barrier:" + barrier, 0, size, wait.toMillis());
    }

    /// Joins a group. The membership lasts until the handle is closed or the session expires.
    ///
    /// @param data a value that other clients can read, such as an address
    public HeldLock join(String group, String data) throws InterruptedException {
        return take("group:" + group, 1, ALL_PERMITS, FOREVER_MS, data)
                .orElseThrow(() -> new LockException("Group " + group + " could not be joined"));
    }

    /// Returns the data of a group's members, in the order in which they joined.
    public List<String> members(String group) throws InterruptedException {
        Response response =
                api.callIdempotent(
                        "GET",
                        "groups/"
                                + CoordinationApiClient.encodeSegment(group)
                                + "?changedAfter=-1&waitMs=1",
                        "");
        response.throwIfFailed();
        List<String> data = new ArrayList<>();
        for (JsonElement member : response.field("members").getAsJsonArray()) {
            data.add(member.getAsJsonObject().get("data").getAsString());
        }
        return List.copyOf(data);
    }

    /// Adds to a counter and returns its new value. A failed call may still have been applied.
    public long count(String name, int delta) throws InterruptedException {
        Response response =
                api.call(
                        "POST",
                        "counters/" + CoordinationApiClient.encodeSegment(name),
                        "{\"add\":" + delta + "}");
        response.throwIfFailed();
        return response.number("value");
    }

    /// Adds to a counter unless the result would be below `min`. For example, `take("seats", -2,
    /// 0)` takes two seats if two are left. A failed call may still have been applied.
    ///
    /// @return the new value; empty if it would be below `min`
    public OptionalLong take(String counter, int delta, int min) throws InterruptedException {
        Response response =
                api.call(
                        "POST",
                        "counters/" + CoordinationApiClient.encodeSegment(counter),
                        CoordinationApiClient.json(Map.of("add", delta, "least", min)));
        if (response.isConflict("too-little")) {
            return OptionalLong.empty();
        }
        response.throwIfFailed();
        return OptionalLong.of(response.number("value"));
    }

    /// Adds keys to a Bloom filter, which is created on first use.
    ///
    /// @param expected the expected total number of keys, at most 5 million
    /// @param keys sent in several requests if they are many
    public void addToFilter(String filter, int expected, Collection<String> keys)
            throws InterruptedException {
        String path = "filters/" + CoordinationApiClient.encodeSegment(filter);
        Iterator<String> remaining = keys.iterator();
        do {
            List<String> batch = new ArrayList<>();
            for (int chars = 0;
                    chars < MAX_FILTER_CHARS
                            && batch.size() < MAX_FILTER_KEYS
                            && remaining.hasNext(); ) {
                String key = remaining.next();
                batch.add(key);
                chars += key.length();
            }
            api.callIdempotent(
                            "POST",
                            path,
                            CoordinationApiClient.json(Map.of("expected", expected, "add", batch)))
                    .throwIfFailed();
        } while (remaining.hasNext());
    }

    /// Whether a key may have been added to a Bloom filter. There are no false negatives and 1 %
    /// false positives.
    public boolean mightContain(String filter, String key) throws InterruptedException {
        Response response =
                api.callIdempotent(
                        "GET",
                        "filters/"
                                + CoordinationApiClient.encodeSegment(filter)
                                + "?key="
                                + CoordinationApiClient.encodeSegment(key),
                        "");
        response.throwIfFailed();
        return response.field("mayHave").getAsBoolean();
    }

    /// Returns a shared cache: one client loads a missing key while the others wait.
    ///
    /// @param ttl the time to live of each value, from one second to 24 days
    public SharedCache cache(String name, Duration ttl) {
        return new SharedCache(api, name, ttl);
    }

    private Optional<HeldLock> take(String name, int permits, int of, long waitMs)
            throws InterruptedException {
        return take(name, permits, of, waitMs, "");
    }

    private Optional<HeldLock> take(String name, int permits, int of, long waitMs, String data)
            throws InterruptedException {
        LockSession lockSession = session();
        String holder = UUID.randomUUID().toString();
        try {
            return take(lockSession, name, holder, permits, of, waitMs, data);
        } catch (InterruptedException e) {
            // The request may be queued, or may already have been granted.
            lockSession.markInDoubt(holder);
            lockSession.release(name, holder);
            throw e;
        }
    }

    private Optional<HeldLock> take(
            LockSession lockSession,
            String name,
            String holder,
            int permits,
            int of,
            long waitMs,
            String data)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            long remainingMs = waitMs - (System.nanoTime() - startNanos) / 1_000_000;
            String body =
                    CoordinationApiClient.json(
                            Map.of(
                                    "session",
                                    lockSession.id(),
                                    "holder",
                                    holder,
                                    "permits",
                                    permits,
                                    "of",
                                    of,
                                    "data",
                                    data,
                                    "waitMs",
                                    Math.max(0, Math.min(remainingMs, MAX_WAIT_PER_REQUEST_MS))));
            Response response =
                    api.call("PUT", "locks/" + CoordinationApiClient.encodeSegment(name), body);
            if (response.status() == 200) {
                return Optional.of(lockSession.newHeldLock(name, holder, response.number("token")));
            }
            if (lockSession.isLost()) {
                throw new LockException("Session expired while waiting for lock " + name);
            }
            boolean busy = response.isConflict("busy");
            if (response.isRetryable()) {
                lockSession.markInDoubt(holder);
            } else if (!busy) {
                lockSession.releaseIfInDoubt(name, holder);
                response.throwIfFailed();
            }
            if (remainingMs <= 0) {
                lockSession.release(name, holder);
                return Optional.empty();
            }
            if (Thread.interrupted()) {
                throw new InterruptedException("Interrupted while waiting for lock " + name);
            }
            if (!busy) {
                Thread.sleep(RETRY_BACKOFF_MS);
            }
        }
    }

    private synchronized LockSession session() throws InterruptedException {
        if (closed) {
            throw new LockException("The lock client is closed");
        }
        LockSession current = session;
        if (current == null || current.isLost()) {
            current = LockSession.open(api, sessionTimeout);
            session = current;
        }
        return current;
    }

    /// Closes the session, which releases all locks.
    @Override
    public synchronized void close() {
        closed = true;
        if (session != null) {
            session.close();
        }
    }
}
