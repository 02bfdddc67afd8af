package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// A coordination session and the lock that it holds for this process. A background thread sends
/// heartbeats. The lock is lost when the session expires, or when no heartbeat succeeds within 90%
/// of the session timeout. A second thread watches that deadline, because a heartbeat can block for
/// longer.
final class CliLockSession implements AutoCloseable {

    /// Must stay below the client's response timeout.
    private static final int MAX_WAIT_PER_REQUEST_MS = 4_000;

    private static final int HEARTBEATS_PER_TIMEOUT = 4;

    /// Leaves the program time to exit before the node can grant the lock to another client.
    private static final int DEADLINE_PERCENT_OF_TIMEOUT = 90;

    private static final long RETRY_BACKOFF_MS = 200;

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final AdminClient client;
    private final String name;
    private final String path;
    private final String session;
    private final int sessionTimeoutMs;
    private final Thread heartbeatThread;
    private final Thread deadlineThread;

    /// The send time of the last successful request. The node's timeout cannot start earlier.
    private volatile long lastRenewedNanos = System.nanoTime();

    private volatile boolean lost;
    private volatile boolean closed;
    private volatile @Nullable Runnable lostCallback;

    CliLockSession(AdminClient client, String name, int requestedTimeoutMs) {
        this.client = client;
        this.name = name;
        this.path = "/coordination/locks/" + AdminClient.encodeSegment(name);
        Object created =
                client.post("/coordination/sessions", Map.of("timeoutMs", requestedTimeoutMs));
        this.session = String.valueOf(CliJson.member(created, "session"));
        this.sessionTimeoutMs = (int) ZnodeTreeOptions.number(created, "timeoutMs");
        this.heartbeatThread = Thread.ofVirtual().name("mainstay-lock").start(this::sendHeartbeats);
        this.deadlineThread =
                Thread.ofVirtual().name("mainstay-lock-deadline").start(this::awaitDeadline);
    }

    private String sessionPath() {
        return "/coordination/sessions/" + AdminClient.encodeSegment(session);
    }

    private void sendHeartbeats() {
        while (!closed && !lost) {
            long sentNanos = System.nanoTime();
            long pauseMs = RETRY_BACKOFF_MS;
            try {
                client.put(sessionPath(), null);
                lastRenewedNanos = sentNanos;
                pauseMs = sessionTimeoutMs / HEARTBEATS_PER_TIMEOUT;
            } catch (CliException failure) {
                if (failure.exitCode() == ExitCode.NOT_FOUND) {
                    markLost();
                    return;
                }
            }
            try {
                Thread.sleep(pauseMs);
            } catch (InterruptedException expired) {
                return;
            }
        }
    }

    private void awaitDeadline() {
        long validNanos =
                TimeUnit.MILLISECONDS.toNanos(sessionTimeoutMs) * DEADLINE_PERCENT_OF_TIMEOUT / 100;
        while (!lost) {
            long remainingNanos = lastRenewedNanos + validNanos - System.nanoTime();
            if (remainingNanos <= 0) {
                markLost();
                return;
            }
            try {
                TimeUnit.NANOSECONDS.sleep(remainingNanos);
            } catch (InterruptedException closing) {
                return;
            }
        }
    }

    private void markLost() {
        if (!closed && !lost) {
            lost = true;
            Runnable callback = lostCallback;
            if (callback != null) {
                callback.run();
            }
        }
    }

    /// Returns half of the time between the loss of the lock and the session's earliest expiry.
    Duration gracePeriod() {
        return Duration.ofMillis(sessionTimeoutMs * (100L - DEADLINE_PERCENT_OF_TIMEOUT) / 200);
    }

    /// Returns the middle between the end of the grace period and the session's earliest expiry.
    long lastSafeNanos() {
        return lastRenewedNanos
                + TimeUnit.MILLISECONDS.toNanos(sessionTimeoutMs)
                - gracePeriod().toNanos() / 2;
    }

    /// Waits until [#close] has returned.
    void awaitClose() {
        released.join();
    }

    boolean isLost() {
        return lost;
    }

    void onLost(Runnable callback) {
        lostCallback = callback;
        if (lost) {
            callback.run();
        }
    }

    /// Waits for the permits.
    ///
    /// @return the fencing token of the grant
    long acquire(int permits, int totalPermits, String data, long waitSeconds) {
        long startNanos = System.nanoTime();
        Map<String, Object> request = new LinkedHashMap<>();
        request.put("session", session);
        request.put("permits", permits);
        request.put("of", totalPermits);
        request.put("data", data);
        while (true) {
            long remainingMs =
                    TimeUnit.SECONDS.toMillis(waitSeconds)
                            - (System.nanoTime() - startNanos) / 1_000_000;
            request.put("waitMs", Math.clamp(remainingMs, 0, MAX_WAIT_PER_REQUEST_MS));
            try {
                return ZnodeTreeOptions.number(client.put(path, request), "token");
            } catch (CliException failure) {
                if (isTransient(failure) && !lost) {
                    // The same request keeps its place among the waiters, and never acquires twice.
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_BACKOFF_MS));
                    if (remainingMs > 0) {
                        continue;
                    }
                }
                // Other conflicts, such as a different number of permits, are not retried.
                if (!failure.errorCode().equals("busy")) {
                    throw failure;
                }
                if (remainingMs <= 0 || lost) {
                    String state =
                            waitSeconds <= 0 || lost
                                    ? "is held by another client"
                                    : "is still held by another client after " + waitSeconds + " s";
                    throw new CliException(
                            ExitCode.CONFLICT,
                            "lock " + name + " " + state + "; the program was not run",
                            failure);
                }
            }
        }
    }

    /// Whether the node is restarting or has no leader at the moment.
    private static boolean isTransient(CliException failure) {
        return failure.exitCode() == ExitCode.CANNOT_CONNECT
                || failure.exitCode() == ExitCode.TIMEOUT
                || failure.exitCode() == ExitCode.FAILED;
    }

    @Override
    public void close() {
        closed = true;
        heartbeatThread.interrupt();
        deadlineThread.interrupt();
        try {
            if (!lost) {
                client.delete(sessionPath());
            }
        } catch (CliException failure) {
            // The session expires by itself, and the caller needs the program's exit code.
        } finally {
            released.complete(true);
        }
    }
}
