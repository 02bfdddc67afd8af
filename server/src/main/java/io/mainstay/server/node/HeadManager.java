package io.mainstay.server.node;

import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.PortUnavailableException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/// The heads of a node that listen. Started by one thread, asked by any.
final class HeadManager {

    private static final Logger LOG = LoggerFactory.getLogger(HeadManager.class);

    /// Grows as heads start: requests read it meanwhile.
    private final List<Head> running = new CopyOnWriteArrayList<>();

    /// Starts those that are turned on, one after the other.
    ///
    /// @param hasDataReplicas whether this node has a copy of what queues, topics and transactions
    ///     hold
    /// @param parts takes each as soon as it runs
    /// @throws IOException of the first that cannot start; those before it are in `parts`
    void start(List<HeadFactory> factories, HeadContext context, boolean hasDataReplicas, CloseableStack parts)
            throws IOException {
        for (HeadFactory factory : factories) {
            factory.prepare(context);
        }
        for (HeadFactory factory : factories) {
            if (!hasDataReplicas && factory.requiresDataReplica() && factory.isEnabled(context.settings())) {
                LOG.info(
                        "Not serving {} on this node: the data replicas that it needs are on other nodes",
                        factory.ports().getFirst().description());
            } else if (factory.isEnabled(context.settings())) {
                start(factory, context, parts);
            }
        }
    }

    private void start(HeadFactory factory, HeadContext context, CloseableStack parts) throws IOException {
        try {
            Head head = factory.start(context);
            parts.add(head);
            running.add(head);
        } catch (PortUnavailableException inUse) {
            if (!factory.toleratesPortConflict(context.settings())) {
                throw inUse;
            }
            LOG.warn("{} The node continues without this listener.", inUse.getMessage());
        }
    }

    List<Endpoint> endpoints() {
        // Asked before each call to a branch.
        List<Endpoint> all = new ArrayList<>();
        for (Head head : running) {
            all.addAll(head.endpoints());
        }
        return all;
    }

    /// URL of each port by its name.
    Map<String, String> addresses() {
        Map<String, String> addresses = new LinkedHashMap<>();
        endpoints().forEach(endpoint -> addresses.put(endpoint.id(), endpoint.url()));
        return addresses;
    }
}
