package io.mainstay.head.gateway.upstream;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// One address that requests are sent to, and how it does. Shared by all event loops; thread-safe.
///
/// After a few failures in a row it is left out for a while, which doubles each time; the first request afterwards tells whether it is back.
public final class BackendInstance {

    private static final int EJECTION_THRESHOLD = 3;
    private static final long BASE_EJECTION_NANOS = 1_000_000_000L;
    private static final int MAX_DOUBLINGS = 5;
    private static final long MIN_IDLE_TIMEOUT_NANOS = 50_000_000L;

    private final String host;
    private final int port;
    private final boolean secure;
    private final boolean configured;
    private final String certificate;

    /// The same address without a client certificate; `null`: this is it.
    private final @Nullable BackendInstance base;

    private final Map<String, BackendInstance> byCertificate = new ConcurrentHashMap<>(0);
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicInteger ejections = new AtomicInteger();
    private volatile long idleTimeoutNanos = 15_000_000_000L;
    private volatile long ejectedUntilNanos;
    private volatile boolean ejected;

    /// @param host name or address
    /// @param configured whether an operator wrote the address down
    BackendInstance(String host, int port, boolean secure, boolean configured) {
        this(host, port, secure, configured, "", null);
    }

    private BackendInstance(
            String host,
            int port,
            boolean secure,
            boolean configured,
            String certificate,
            @Nullable BackendInstance base) {
        this.host = host;
        this.port = port;
        this.secure = secure;
        this.configured = configured;
        this.certificate = certificate;
        this.base = base;
    }

    public String host() {
        return host;
    }

    public int port() {
        return port;
    }

    public boolean secure() {
        return secure;
    }

    boolean isConfigured() {
        return configured;
    }

    /// The same for requests that show a client certificate: it has connections of its own.
    ///
    /// @param certificateName its name; empty: none
    public BackendInstance withClientCertificate(String certificateName) {
        return certificateName.isEmpty() || !secure
                ? this
                : byCertificate.computeIfAbsent(
                        certificateName, _ -> new BackendInstance(host, port, true, configured, certificateName, this));
    }

    /// Name of the client certificate that is shown; empty: none.
    String certificate() {
        return certificate;
    }

    /// As `Host` has it.
    public String authority() {
        return port == (secure ? 443 : 80) ? host : host + ":" + port;
    }

    /// Requests under way.
    public int inFlight() {
        return inFlight.get();
    }

    public void onRequestStarted() {
        inFlight.incrementAndGet();
    }

    public void onRequestEnded() {
        inFlight.decrementAndGet();
    }

    /// How long an idle connection can be trusted: less than this address was seen to keep one.
    long idleTimeoutNanos() {
        return idleTimeoutNanos;
    }

    /// It has closed a connection that was idle for so long.
    void onIdleConnectionClosed(long idleForNanos) {
        idleTimeoutNanos = Math.clamp(idleForNanos * 3 / 4, MIN_IDLE_TIMEOUT_NANOS, idleTimeoutNanos);
    }

    /// Whether requests go elsewhere if they can.
    public boolean isEjected(long nowNanos) {
        return ejected && ejectedUntilNanos - nowNanos > 0;
    }

    public void recordSuccess() {
        if (base != null) {
            base.recordSuccess();
        }
        if (failures.get() != 0 || ejected) {
            failures.set(0);
            ejections.set(0);
            ejected = false;
        }
    }

    /// @param ejectImmediately whether this failure is proof enough: nobody listens there
    public void recordFailure(boolean ejectImmediately, long nowNanos) {
        if (failures.incrementAndGet() >= EJECTION_THRESHOLD || ejectImmediately || ejected) {
            int doublings = Math.min(ejections.getAndIncrement(), MAX_DOUBLINGS);
            ejectedUntilNanos = nowNanos + (BASE_EJECTION_NANOS << doublings);
            ejected = true;
        }
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
