package io.mainstay.spring;

import io.mainstay.client.InstanceStatus;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;

import java.time.Duration;

/// Registers the application once its web server is listening, reports `UP` once it is ready, and
/// then follows its readiness and health. On shutdown it drains and deregisters the instance before
/// the web server stops.
///
/// ```
///  web server listens -> registered, STARTING -> ready: UP <-> DOWN or OUT_OF_SERVICE
///  shutdown: OUT_OF_SERVICE -> drain wait -> deregistered -> (web server stops)
/// ```
public final class MainstayAutoRegistration implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(MainstayAutoRegistration.class);

    private final MainstayServiceRegistry registry;
    private final MainstayRegistration registration;
    private final MainstayDiscoveryProperties properties;
    private final ApplicationContext context;
    private final @Nullable ApplicationHealth health;
    private boolean running;
    private boolean draining;

    /// The readiness from the last [AvailabilityChangeEvent].
    private boolean ready;

    /// The last result of [ApplicationHealth].
    private InstanceStatus healthStatus = InstanceStatus.UP;

    /// @param health `null` disables health checks
    MainstayAutoRegistration(
            MainstayServiceRegistry registry,
            MainstayRegistration registration,
            MainstayDiscoveryProperties properties,
            ApplicationContext context,
            @Nullable ApplicationHealth health) {
        this.registry = registry;
        this.registration = registration;
        this.properties = properties;
        this.context = context;
        this.health = health;
    }

    /// Starts last and therefore stops first; the web server's phases are lower.
    @Override
    public int getPhase() {
        return SmartLifecycle.DEFAULT_PHASE;
    }

    @Override
    public void start() {
        synchronized (this) {
            if (running) {
                return;
            }
            if (registration.getPort() == 0) {
                LOG.info(
                        "Not registering this application because it has no web server; set mainstay.discovery.port to register it.");
                return;
            }
            running = true;
            draining = false;
            registry.register(registration);
            reportStatus();
        }
        context.publishEvent(new InstanceRegisteredEvent<>(this, properties));
    }

    @Override
    public void stop() {
        synchronized (this) {
            if (!running) {
                return;
            }
            running = false;
            draining = true;
        }
        if (registry.drain()) {
            // Allow for calls from clients that were only just notified, and from clients that
            // poll.
            sleep(properties.getDrainWait());
        }
        registry.deregister(registration);
    }

    @Override
    public synchronized boolean isRunning() {
        return running;
    }

    @EventListener
    public synchronized void onReadiness(AvailabilityChangeEvent<ReadinessState> event) {
        ready = event.getState() == ReadinessState.ACCEPTING_TRAFFIC;
        if (!ready && running && !draining) {
            registry.setOwnStatus(InstanceStatus.OUT_OF_SERVICE);
        }
        reportStatus();
    }

    /// Checks the application's health and reports it. Skipped while the registry is unreachable,
    /// because the registry connection is itself part of that health.
    ///
    /// @param connected whether the client is connected to a node
    void checkHealth(boolean connected) {
        ApplicationHealth checks = health;
        if (checks == null || !connected || !isRunning()) {
            return;
        }
        InstanceStatus found = checks.look();
        synchronized (this) {
            healthStatus = found;
            reportStatus();
        }
    }

    private void reportStatus() {
        if (running && !draining && ready) {
            registry.setOwnStatus(healthStatus);
        }
    }

    private static void sleep(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
