package io.mainstay.spring;

import io.mainstay.client.MainstayClient;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Lists the names of the services that have instances. Returns the last known list while no node
/// is reachable. Thread-safe.
final class ServiceNameCatalog {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceNameCatalog.class);

    private static final long TIMEOUT_MS = 2_000;

    private final MainstayClient client;
    private final Runnable onChange;
    private volatile List<String> cached = List.of();

    ServiceNameCatalog(MainstayClient client, Runnable onChange) {
        this.client = client;
        this.onChange = onChange;
    }

    /// Queries a node, blocking for at most 2 s.
    List<String> fetchNames() {
        try {
            List<String> names = client.services().get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            boolean changed = !names.equals(cached);
            cached = names;
            if (changed) {
                onChange.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Cannot refresh the service names; using the cached list: {}", e.toString());
        }
        return cached;
    }
}
