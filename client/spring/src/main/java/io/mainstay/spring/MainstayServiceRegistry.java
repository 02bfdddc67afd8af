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

/// Puts this application into the registry and keeps it there. Registering does not wait for a node: the client does it
/// when one answers. Thread-safe.
public final class MainstayServiceRegistry implements ServiceRegistry<MainstayRegistration> {
    private static final Logger LOG = LoggerFactory.getLogger(MainstayServiceRegistry.class);

    private static final long CONFIRM_TIMEOUT_MS = 2_000;

    /// The word of Eureka's starter.
    private static final String CANCEL_OVERRIDE = "CANCEL_OVERRIDE";

    private final MainstayClient client;
    private final InstanceStatus initialStatus;
    private @Nullable Registration current;

    /// What was asked for last; the client carries it out on a thread of its own.
    private InstanceStatus requestedStatus = InstanceStatus.UNKNOWN;

    /// What the application says of itself by its readiness and health.
    private InstanceStatus ownStatus = InstanceStatus.UNKNOWN;

    /// What somebody said instead, until it is taken back.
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

    /// Waits for the node's word, 2 s at the most, and not at all while no node is connected.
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

    /// Holds whatever the application says of itself, until it is taken back or the application ends.
    ///
    /// @param status a word of [InstanceStatus], in any case; `CANCEL_OVERRIDE` takes the last one back
    /// @throws IllegalArgumentException with the words that are allowed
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

    /// The last status that this application gave itself; UNKNOWN if it is not registered.
    @Override
    @SuppressWarnings("unchecked") // The interface's way to leave the type open; callers print it.
    public <T> T getStatus(MainstayRegistration registration) {
        return (T) status().name();
    }

    @Override
    public void close() {
        // The client has its own end.
    }

    synchronized InstanceStatus status() {
        return requestedStatus;
    }

    /// What the application says of itself; somebody's other word holds against it.
    synchronized void setOwnStatus(InstanceStatus status) {
        ownStatus = status;
        if (override == null) {
            requestStatus(status);
        }
    }

    /// Takes it out of traffic, whatever was said before; whether a node said within 2 s that it is visible.
    boolean drain() {
        return await(requestStatus(InstanceStatus.OUT_OF_SERVICE), "out of service");
    }

    /// @return done when a node said that it is visible
    private synchronized CompletableFuture<Void> requestStatus(InstanceStatus status) {
        Registration handle = current;
        if (handle == null || requestedStatus == status) {
            return CompletableFuture.completedFuture(null);
        }
        LOG.info("Instance {} is now {} (was {})", handle.instance().instanceId(), status, requestedStatus);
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
                                LOG.error("Mainstay: registration of {} rejected: {}", id, failure.getMessage());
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
