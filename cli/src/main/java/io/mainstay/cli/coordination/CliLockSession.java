package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A coordination session and the lock that it holds for this process. A background thread sends
/// heartbeats. The lock is lost when the session expires, or when no heartbeat succeeds within the
/// session timeout.
final class CliLockSession implements AutoCloseable {

    /// Must stay below the client's response timeout.
    private static final int MAX_WAIT_PER_REQUEST_MS = 4_000;

    private static final int HEARTBEATS_PER_TIMEOUT = 4;

    private final AdminClient client;
    private final String path;
    private final String session;
    private final int sessionTimeoutMs;
    private final Thread heartbeatThread;
    private volatile long lastRenewedNanos = System.nanoTime();
    private volatile boolean lost;
    private volatile boolean closed;
    private volatile @Nullable Runnable lostCallback;

    CliLockSession(AdminClient client, String name, int requestedTimeoutMs) {
        this.client = client;
        this.path = "/coordination/locks/" + AdminClient.encodeSegment(name);
        Object created =
                client.post("/coordination/sessions", Map.of("timeoutMs", requestedTimeoutMs));
        this.session = String.valueOf(CliJson.member(created, "session"));
        this.sessionTimeoutMs = (int) ZnodeTreeOptions.number(created, "timeoutMs");
        this.heartbeatThread = Thread.ofVirtual().name("mainstay-lock").start(this::sendHeartbeats);
    }

    private String sessionPath() {
        return "/coordination/sessions/" + AdminClient.encodeSegment(session);
    }

    private void sendHeartbeats() {
        while (!closed) {
            long sentNanos = System.nanoTime();
            try {
                client.put(sessionPath(), null);
                lastRenewedNanos = sentNanos;
            } catch (CliException failure) {
                boolean expired = failure.exitCode() == ExitCode.NOT_FOUND;
                if (expired
                        || System.nanoTime() - lastRenewedNanos > sessionTimeoutMs * 1_000_000L) {
                    markLost();
                    return;
                }
            }
            try {
                Thread.sleep(sessionTimeoutMs / HEARTBEATS_PER_TIMEOUT);
            } catch (InterruptedException expired) {
                return;
            }
        }
    }

    private void markLost() {
        if (!closed) {
            lost = true;
            Runnable callback = lostCallback;
            if (callback != null) {
                callback.run();
            }
        }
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
            request.put("waitMs", (int) Math.clamp(remainingMs, 0, MAX_WAIT_PER_REQUEST_MS));
            try {
                return ZnodeTreeOptions.number(client.put(path, request), "token");
            } catch (CliException busy) {
                if (busy.exitCode() != ExitCode.CONFLICT || remainingMs <= 0 || lost) {
                    throw busy;
                }
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        heartbeatThread.interrupt();
        if (!lost) {
            client.delete(sessionPath());
        }
    }
}
