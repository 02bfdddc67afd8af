package io.mainstay.client.lock;

import io.mainstay.client.Credentials;
import io.mainstay.client.lock.CoordinationApiClient.Response;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Collectors;

/// Takes locks for this process. All of them belong to one session, which a thread keeps alive: when the node hears nothing of it for its time, others get the locks, and
/// each [HeldLock] knows that it is lost no later than they do.
///
/// Thread-safe. Calls block and suit virtual threads. Each call is a wish of its own: a thread that has a lock and asks for it again waits for itself.
///
/// ```java
/// try (LockClient locks = LockClient.of(URI.create("http://localhost:8700"), Credentials.NONE);
///         HeldLock lock = locks.lock("nightly-report")) {
///     store.write(report, lock.token());
/// }
/// ```
public final class LockClient implements AutoCloseable {

    /// Permits of a lock that is no semaphore.
    private static final int ALL_PERMITS = Integer.MAX_VALUE;

    /// Of one call; who waits longer calls again.
    private static final long MAX_WAIT_PER_REQUEST_MS = 20_000;

    private static final long FOREVER_MS = Long.MAX_VALUE / 4_000_000;
    private static final long RETRY_BACKOFF_MS = 200;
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

    /// @param node address of its admin API, `http://localhost:8700`
    public static LockClient of(URI node, Credentials credentials) {
        return of(node, credentials, DEFAULT_SESSION_TIMEOUT);
    }

    /// @param session after so much silence others get the locks; the node has bounds for it
    public static LockClient of(URI node, Credentials credentials, Duration session) {
        return of(List.of(node), credentials, session);
    }

    /// @param nodes of one cluster: where one is silent another is asked, and the locks stay
    /// @param session as above
    public static LockClient of(List<URI> nodes, Credentials credentials, Duration session) {
        return new LockClient(new CoordinationApiClient(nodes, credentials), session);
    }

    /// Waits until nobody else has the lock.
    ///
    /// @throws LockException if the node refuses, or the session ended while waiting
    public HeldLock lock(String name) throws InterruptedException {
        return take(name, ALL_PERMITS, ALL_PERMITS, FOREVER_MS)
                .orElseThrow(() -> new LockException("Lock " + name + " was not acquired"));
    }

    /// @param wait zero: not at all
    /// @return empty if others had it all the time
    public Optional<HeldLock> tryLock(String name, Duration wait) throws InterruptedException {
        return take(name, ALL_PERMITS, ALL_PERMITS, wait.toMillis());
    }

    /// Takes the lock together with others who share it, and with nobody who has it by [#lock].
    public Optional<HeldLock> tryShare(String name, Duration wait) throws InterruptedException {
        return take(name, 1, ALL_PERMITS, wait.toMillis());
    }

    /// Takes permits of a semaphore.
    ///
    /// @param of how many there are; all who use it say the same
    public Optional<HeldLock> tryPermits(String name, int permits, int of, Duration wait)
            throws InterruptedException {
        return take(name, permits, of, wait.toMillis());
    }

    /// Waits until so many have come, and goes on together with them. The next ones may meet there when all have closed what they got.
    ///
    /// @param size all say the same
    /// @return empty if too few came
    public Optional<HeldLock> tryMeet(String barrier, int size, Duration wait)
            throws InterruptedException {
        return take("barrier:" + barrier, 0, size, wait.toMillis());
    }

    /// Joins a group until it is closed or the session ends.
    ///
    /// @param data for others to see, such as an address
    public HeldLock join(String group, String data) throws InterruptedException {
        return take("group:" + group, 1, ALL_PERMITS, FOREVER_MS, data)
                .orElseThrow(() -> new LockException("Group " + group + " could not be joined"));
    }

    /// Data of the members of a group, in the order in which they came.
    public List<String> members(String group) throws InterruptedException {
        Response response =
                api.call(
                        "GET", "groups/" + CoordinationApiClient.encodeSegment(group) + "?changedAfter=-1&waitMs=1", "");
        response.throwIfFailed();
        return response.strings("data");
    }

    /// Adds to a counter and returns its new value. A call that fails may have counted.
    public long count(String name, int delta) throws InterruptedException {
        Response response =
                api.call("POST", "counters/" + CoordinationApiClient.encodeSegment(name), "{\"add\":" + delta + "}");
        response.throwIfFailed();
        return response.number("value");
    }

    /// Adds to a counter unless that would leave it below `min`: `take("seats", -2, 0)` takes two
    /// seats if there are two. A call that fails may have counted.
    ///
    /// @return the new value; empty if there is too little
    public OptionalLong take(String counter, int delta, int min) throws InterruptedException {
        Response response =
                api.call(
                        "POST",
                        "counters/" + CoordinationApiClient.encodeSegment(counter),
                        "{\"add\":%d,\"least\":%d}".formatted(delta, min));
        if (response.isConflict("too-little")) {
            return OptionalLong.empty();
        }
        response.throwIfFailed();
        return OptionalLong.of(response.number("value"));
    }

    /// Adds keys to a filter, which is made with the first of them.
    ///
    /// @param expected how many there will be, up to 5 million
    /// @param keys up to 10,000
    public void remember(String filter, int expected, Collection<String> keys)
            throws InterruptedException {
        String all = keys.stream().map(CoordinationApiClient::quoteJson).collect(Collectors.joining(","));
        api.call(
                        "POST",
                        "filters/" + CoordinationApiClient.encodeSegment(filter),
                        "{\"expected\":%d,\"add\":[%s]}".formatted(expected, all))
                .throwIfFailed();
    }

    /// Whether a key may have been added to a filter: "no" is certain, "yes" is wrong for one key in a hundred.
    public boolean mayKnow(String filter, String key) throws InterruptedException {
        Response response =
                api.call(
                        "GET",
                        "filters/" + CoordinationApiClient.encodeSegment(filter) + "?key=" + CoordinationApiClient.encodeSegment(key),
                        "");
        response.throwIfFailed();
        return response.body().contains("\"mayHave\":true");
    }

    /// Texts that one process makes for all.
    ///
    /// @param ttl how long each lasts, a second to 24 days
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
            // It may stand in line, or have the lock.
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
                    "{\"session\":\"%s\",\"holder\":\"%s\",\"permits\":%d,\"of\":%d,\"data\":%s,\"waitMs\":%d}"
                            .formatted(
                                    lockSession.id(),
                                    holder,
                                    permits,
                                    of,
                                    CoordinationApiClient.quoteJson(data),
                                    Math.max(0, Math.min(remainingMs, MAX_WAIT_PER_REQUEST_MS)));
            Response response = api.call("PUT", "locks/" + CoordinationApiClient.encodeSegment(name), body);
            if (response.status() == 200) {
                return Optional.of(lockSession.newHeldLock(name, holder, response.number("token")));
            }
            if (lockSession.isLost()) {
                throw new LockException("Session expired while waiting for lock " + name);
            }
            boolean busy = response.isConflict("busy");
            if (!busy && !response.isRetryable()) {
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

    /// Gives back all locks.
    @Override
    public synchronized void close() {
        closed = true;
        if (session != null) {
            session.close();
        }
    }
}
