package io.mainstay.spring;

import io.mainstay.client.InstanceStatus;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.Registration;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Registers this application and keeps it registered. Registering does not block: the client sends
/// the registration once a node is reachable. Thread-safe.
public final class MainstayServiceRegistry implements ServiceRegistry<MainstayRegistration> {
    private static final Logger LOG = LoggerFactory.getLogger(MainstayServiceRegistry.class);

    private static final long CONFIRM_TIMEOUT_MS = 2_000;

    /// The same keyword as in the Eureka starter.
    private static final String CANCEL_OVERRIDE = "CANCEL_OVERRIDE";

    private final MainstayClient client;
    private final InstanceStatus initialStatus;
    private @Nullable Registration current;

    /// The status that was requested last. The client applies it asynchronously.
    private InstanceStatus requestedStatus = InstanceStatus.UNKNOWN;

    /// The status derived from the application's readiness and health.
    private InstanceStatus ownStatus = InstanceStatus.UNKNOWN;

    /// A manual override, in effect until it is cancelled.
    private @Nullable InstanceStatus override;

    MainstayServiceRegistry(MainstayClient client, InstanceStatus initialStatus) {
        this.client = client;
        this.initialStatus = initialStatus;
    }

    @Override
    public synchronized void register(MainstayRegistration registration) {
        if (current != null) {
            return;
        }
        Registration handle = client.register(registration.instance(initialStatus));
        current = handle;
        requestedStatus = initialStatus;
        ownStatus = initialStatus;
        override = null;
        logOutcome(handle);
    }

    /// Waits at most 2 s for the node's confirmation. Does not wait while no node is connected.
    @Override
    public void deregister(MainstayRegistration registration) {
        Registration handle;
        synchronized (this) {
            handle = current;
            current = null;
            requestedStatus = InstanceStatus.UNKNOWN;
        }
        if (handle != null) {
            await(handle.cancel(), "deregistered " + handle.instance().instanceId());
        }
    }

    /// Overrides the application's own status until the override is cancelled or the application
    /// stops.
    ///
    /// @param status an [InstanceStatus] name, case-insensitive, or `CANCEL_OVERRIDE` to remove the
    ///     override
    /// @throws IllegalArgumentException if the status is unknown; the message lists the allowed
    ///     values
    @Override
    public synchronized void setStatus(MainstayRegistration registration, String status) {
        String name = status.toUpperCase(Locale.ROOT);
        override = name.equals(CANCEL_OVERRIDE) ? null : parse(name);
        InstanceStatus now = override;
        requestStatus(now != null ? now : ownStatus);
    }

    private static InstanceStatus parse(String name) {
        for (InstanceStatus status : InstanceStatus.values()) {
            if (status.name().equals(name)) {
                return status;
            }
        }
        throw new IllegalArgumentException(
                "Invalid status '%s' (allowed: %s and %s)."
                        .formatted(
                                name, Arrays.toString(InstanceStatus.values()), CANCEL_OVERRIDE));
    }

    /// Returns the status that this application requested last, or UNKNOWN if it is not registered.
    @Override
    // The interface leaves the type open; callers only print the value.
    @SuppressWarnings("unchecked")
    public <T> T getStatus(MainstayRegistration registration) {
        return (T) status().name();
    }

    @Override
    public void close() {
        // The client is closed separately.
    }

    synchronized InstanceStatus status() {
        return requestedStatus;
    }

    /// Sets the status derived from readiness and health. An override takes precedence.
    synchronized void setOwnStatus(InstanceStatus status) {
        ownStatus = status;
        if (override == null) {
            requestStatus(status);
        }
    }

    /// Removes the instance from traffic, regardless of any override. Returns whether a node
    /// confirmed the change within 2 s.
    boolean drain() {
        return await(requestStatus(InstanceStatus.OUT_OF_SERVICE), "out of service");
    }

    /// @return a future that completes when a node confirms that the change is visible
    private synchronized CompletableFuture<Void> requestStatus(InstanceStatus status) {
        Registration handle = current;
        if (handle == null || requestedStatus == status) {
            return CompletableFuture.completedFuture(null);
        }
        LOG.info(
                "Instance {} is now {} (was {})",
                handle.instance().instanceId(),
                status,
                requestedStatus);
        requestedStatus = status;
        return handle.status(status);
    }

    private void logOutcome(Registration handle) {
        String id = handle.instance().instanceId();
        handle.acknowledged()
                .whenComplete(
                        (nothing, failure) -> {
                            if (failure == null) {
                                LOG.info("Mainstay: registered {}", id);
                            } else if (isCurrent(handle)) {
                                LOG.error(
                                        "Mainstay: registration of {} rejected: {}",
                                        id,
                                        failure.getMessage());
                            }
                        });
    }

    private synchronized boolean isCurrent(Registration handle) {
        return current == handle;
    }

    private boolean await(CompletableFuture<Void> step, String outcome) {
        if (!client.state().connected()) {
            LOG.info("Mainstay: no node is connected, so '{}' cannot be confirmed", outcome);
            return false;
        }
        try {
            step.get(CONFIRM_TIMEOUT_MS, TimeUnit.MILLISECONDS);
            LOG.info("Mainstay: {}", outcome);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Mainstay: '{}' was not confirmed: {}", outcome, e.toString());
        }
        return false;
    }
}
