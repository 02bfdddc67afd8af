package io.mainstay.head.gateway.upstream;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// An upstream address and its health. Shared by all event loops; thread-safe.
///
/// After a few consecutive failures the instance is ejected for a period that doubles each time.
/// The first request after that period shows whether it has recovered.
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

    /// The same address without a client certificate, or `null` if this is that instance.
    private final @Nullable BackendInstance base;

    private final Map<String, BackendInstance> byCertificate = new ConcurrentHashMap<>(0);
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicInteger ejections = new AtomicInteger();
    private volatile long idleTimeoutNanos = 15_000_000_000L;
    private volatile long ejectedUntilNanos;
    private volatile boolean ejected;

    /// @param host a host name or IP address
    /// @param configured whether an operator configured the address explicitly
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

    /// Returns the variant for requests that present a client certificate. It has its own
    /// connections.
    ///
    /// @param certificateName the certificate's name, or empty for none
    public BackendInstance withClientCertificate(String certificateName) {
        return certificateName.isEmpty() || !secure
                ? this
                : byCertificate.computeIfAbsent(
                        certificateName,
                        _ ->
                                new BackendInstance(
                                        host, port, true, configured, certificateName, this));
    }

    /// Returns the name of the client certificate to present, or an empty string for none.
    String certificate() {
        return certificate;
    }

    /// Returns the address in the format of a `Host` header.
    public String authority() {
        return port == (secure ? 443 : 80) ? host : host + ":" + port;
    }

    /// Returns the number of requests in flight.
    public int inFlight() {
        return inFlight.get();
    }

    public void onRequestStarted() {
        inFlight.incrementAndGet();
    }

    public void onRequestEnded() {
        inFlight.decrementAndGet();
    }

    /// Returns how long an idle connection is safe to reuse. This is shorter than the instance was
    /// observed to keep one open.
    long idleTimeoutNanos() {
        return idleTimeoutNanos;
    }

    /// Shortens the idle timeout after the instance closed a connection that was idle for
    /// `idleForNanos`.
    void onIdleConnectionClosed(long idleForNanos) {
        idleTimeoutNanos =
                Math.clamp(idleForNanos * 3 / 4, MIN_IDLE_TIMEOUT_NANOS, idleTimeoutNanos);
    }

    /// Whether requests should go to other instances if possible.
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

    /// @param ejectImmediately whether this one failure is conclusive, because nothing listens at
    ///     the address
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
