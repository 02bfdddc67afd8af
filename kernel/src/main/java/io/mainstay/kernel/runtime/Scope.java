package io.mainstay.kernel.runtime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;

/// The timers and resources that end together: those of a node, a replica or a leadership term.
/// Thread-safe.
final class Scope implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scope.class);

    /// Guarded by this object, like `closed`.
    private final List<AutoCloseable> resources = new ArrayList<>();

    private boolean closed;

    /// Closes the resource with this scope, or immediately if the scope is closed.
    void add(AutoCloseable resource) {
        synchronized (this) {
            if (!closed) {
                resources.add(resource);
                return;
            }
        }
        closeLogging(resource);
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /// Closes the resources in reverse order.
    @Override
    public void close() {
        List<AutoCloseable> all;
        synchronized (this) {
            closed = true;
            all = List.copyOf(resources.reversed());
            resources.clear();
        }
        all.forEach(Scope::closeLogging);
    }

    private static void closeLogging(AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception e) {
            LOG.error("Failed to stop a part of a replicated service", e);
        }
    }
}
