package io.mainstay.client.lock;

import io.mainstay.client.lock.CoordinationApiClient.Response;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.TimeUnit;

/// The session that owns one client's locks, and the thread that sends its heartbeats.
final class LockSession implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LockSession.class);

    private static final int HEARTBEATS_PER_TIMEOUT = 4;

    /// The delay after a heartbeat that got no response.
    private static final long RETRY_MS = 50;

    private static final long RETRY_NANOS = RETRY_MS * 1_000_000;

    private final CoordinationApiClient api;
    private final String id;
    private final long timeoutNanos;
    private final Thread heartbeatThread;

    /// Release requests that no node has confirmed. Without a retry, those locks would stay held
    /// for as long as this session lives.
    private final DelayQueue<PendingRelease> pendingReleases = new DelayQueue<>();

    /// The unreleased holders with an acquire request that a node may still apply.
    private final Set<String> holdersInDoubt = ConcurrentHashMap.newKeySet();

    /// The send time of the last request that the node confirmed. The node's own timeout started
    /// later than this.
    private volatile long lastRenewedNanos;

    private volatile boolean lost;

    /// Guarded by this.
    private final List<Runnable> listeners = new ArrayList<>();

    private LockSession(CoordinationApiClient api, String id, long timeoutMs, long requestedNanos) {
        this.api = api;
        this.id = id;
        this.timeoutNanos = timeoutMs * 1_000_000;
        this.lastRenewedNanos = requestedNanos;
        this.heartbeatThread = new Thread(this::heartbeatLoop, "mainstay-locks");
        heartbeatThread.setDaemon(true);
        heartbeatThread.start();
    }

    static LockSession open(CoordinationApiClient api, Duration requestedTimeout)
            throws InterruptedException {
        long sentNanos = System.nanoTime();
        Response response =
                api.callIdempotent(
                        "POST", "sessions", "{\"timeoutMs\":" + requestedTimeout.toMillis() + "}");
        response.throwIfFailed();
        return new LockSession(
                api, response.string("session"), response.number("timeoutMs"), sentNanos);
    }

    String id() {
        return id;
    }

    private void heartbeatLoop() {
        // A hung node must leave enough time to try another node.
        Duration interval = Duration.ofNanos(timeoutNanos / HEARTBEATS_PER_TIMEOUT);
        long pauseMs = interval.toMillis();
        long nextHeartbeatNanos = System.nanoTime() + interval.toNanos();
        try {
            while (!isLost()) {
                PendingRelease release = pendingReleases.poll(pauseMs, TimeUnit.MILLISECONDS);
                if (release != null) {
                    send(release, interval);
                }
                long sentNanos = System.nanoTime();
                if (sentNanos - nextHeartbeatNanos >= 0) {
                    Response response = api.call("PUT", "sessions/" + id, "", interval);
                    nextHeartbeatNanos =
                            sentNanos + (response.isRetryable() ? RETRY_NANOS : interval.toNanos());
                    if (response.status() == 200) {
                        lastRenewedNanos = sentNanos;
                    } else if (response.status() == 404) {
                        lost = true;
                    }
                }
                pauseMs = Math.max(0, (nextHeartbeatNanos - System.nanoTime()) / 1_000_000 + 1);
            }
            LOG.warn(
                    "Lock session lost: no heartbeat was confirmed within the session timeout; other clients may now hold its locks");
            markLost();
        } catch (InterruptedException closed) {
            markLost();
        }
    }

    private void send(PendingRelease release, Duration timeout) throws InterruptedException {
        if (api.call("DELETE", release.path(), "", timeout).isRetryable()) {
            pendingReleases.add(release);
            Thread.sleep(RETRY_MS);
        } else {
            release.repetition().ifPresent(pendingReleases::add);
        }
    }

    /// Records that an acquire request got no definite response.
    void markInDoubt(String holder) {
        holdersInDoubt.add(holder);
    }

    private void markLost() {
        List<Runnable> all;
        synchronized (this) {
            lost = true;
            all = List.copyOf(listeners);
            listeners.clear();
        }
        all.forEach(Runnable::run);
    }

    /// Also true before the heartbeat thread notices, because a process that was paused for too
    /// long has lost its locks.
    boolean isLost() {
        return lost || System.nanoTime() - lastRenewedNanos > timeoutNanos;
    }

    void onLost(Runnable callback) {
        synchronized (this) {
            if (!lost) {
                listeners.add(callback);
                return;
            }
        }
        callback.run();
    }

    HeldLock newHeldLock(String name, String holder, long token) {
        return new HeldLock(this, name, holder, token);
    }

    void releaseIfInDoubt(String name, String holder) {
        if (holdersInDoubt.contains(holder)) {
            release(name, holder);
        }
    }

    /// Releases a lock. Retries in the background until a node confirms it or the session is over.
    void release(String name, String holder) {
        String path =
                "locks/"
                        + CoordinationApiClient.encodeSegment(name)
                        + "?session="
                        + id
                        + "&holder="
                        + holder;
        PendingRelease release = PendingRelease.dueNow(path, holdersInDoubt.remove(holder));
        if (isLost()) {
            return;
        }
        if (api.callUninterruptibly("DELETE", path)) {
            release.repetition().ifPresent(pendingReleases::add);
        } else {
            pendingReleases.add(release);
        }
    }

    @Override
    public void close() {
        if (!isLost()) {
            api.callUninterruptibly("DELETE", "sessions/" + id);
        }
        heartbeatThread.interrupt();
    }
}
