package io.mainstay.head.base;

import io.mainstay.common.HealthChecks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/// The listeners that the node runs without, because their ports could not be opened. Their clients
/// may be reaching another server, so the start banner and the node's health name them. Thread-safe.
public final class UnavailableListeners {
    private static final Logger LOG = LoggerFactory.getLogger(UnavailableListeners.class);

    private final Map<String, PortUnavailableException> failures = new ConcurrentSkipListMap<>();
    private final Supplier<List<Endpoint>> open;

    /// @param open the current endpoints of all heads
    public UnavailableListeners(Supplier<List<Endpoint>> open) {
        this.open = open;
    }

    public void report(PortUnavailableException failure) {
        LOG.warn("{} The node continues without this listener.", failure.getMessage());
        failures.put(failure.listener(), failure);
    }

    /// Returns the failures of the listeners that have not opened since, ordered by name.
    public List<PortUnavailableException> current() {
        if (!failures.isEmpty()) {
            open.get().forEach(endpoint -> failures.remove(endpoint.id()));
        }
        return List.copyOf(failures.values());
    }

    public void registerCheck(HealthChecks checks) {
        checks.addNodeCheck(
                "listener-unavailable",
                "A listener could not open its port, so its clients may be using another server",
                "Stop the program that uses the port, or set LISTENER.port, and restart the node. If that program should keep the port, set LISTENER.enabled to false.",
                () ->
                        current().stream()
                                .map(
                                        failure ->
                                                "%s (port %d)"
                                                        .formatted(
                                                                failure.listener(), failure.port()))
                                .toList());
    }
}
